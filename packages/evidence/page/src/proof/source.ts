/** Fetches a proof: from below a shared link, or from the files of a status page. */
import { parserOf, RootFile } from '@trustmonitor/protocol';

/** What the site says beside the evidence. None of it is signed. */
export interface About {
  readonly owner?: string;
  readonly logo?: string;
  /** Display names, by monitor id. */
  readonly names?: Readonly<Record<string, string>>;
}

/** In degrees, by region. Unsigned too. */
export type Places = Readonly<
  Record<string, { readonly latitude: number; readonly longitude: number }>
>;

export interface Given {
  readonly bytes: Uint8Array;
  readonly root: RootFile;
  readonly about: About;
  readonly places: Places;
}

const rootParser = parserOf(RootFile, 'input.malformed');
const here = location.pathname.replace(/\/$/, '');
const onPage = /^[0-9a-f-]{36}$/.exec(new URLSearchParams(location.search).get('incident') ?? '');

/** The incident that the address names, if it names one. */
export const ASKED = onPage?.[0] ?? /[0-9a-f-]{36}$/.exec(here)?.[0] ?? null;

export const SOURCE =
  onPage === null
    ? {
        evidence: `${here}/evidence`,
        root: `${here}/root`,
        about: `${here}/about`,
        places: `${here}/places`,
        screenshots: `${here}/screenshots`,
        back: null,
        missing:
          'There is no evidence at this address, or it is no longer shared. Ask who sent you the link.',
      }
    : {
        evidence: `evidence/${onPage[0]}.json`,
        root: 'root.json',
        about: 'proof.json',
        places: null,
        screenshots: null,
        back: `incidents/${onPage[0]}.html`,
        missing:
          'This status page has no evidence of the incident. It follows once it is signed, and stays for 90 days.',
      };

/** Null until the witnesses have cosigned. Error messages are shown to the reader. */
export async function fetchProof(): Promise<Given | null> {
  const [evidence, root, about, places] = await Promise.all([
    fetch(SOURCE.evidence),
    fetch(SOURCE.root),
    optional(SOURCE.about),
    optional(SOURCE.places),
  ]);
  if (evidence.status === 409) return null;
  if (evidence.status === 404) throw new Error(SOURCE.missing);
  const failed = [evidence, root].find(({ ok }) => !ok);
  if (failed !== undefined) throw new Error(`The site answered ${failed.status}. Try again later.`);
  return {
    bytes: new Uint8Array(await evidence.arrayBuffer()),
    root: rootParser.parseJson(await root.text(), 'the root file'),
    about,
    places,
  };
}

/** JPEG files in base64. */
export async function fetchScreenshots(): Promise<string[]> {
  return Object.values<string>(await optional(SOURCE.screenshots));
}

/** The proof stands without these. */
async function optional(path: string | null): Promise<Record<string, never>> {
  const answer = path === null ? null : await fetch(path).catch(() => null);
  const value: unknown = answer?.ok === true ? await answer.json().catch(() => null) : null;
  return (value ?? {}) as Record<string, never>;
}
