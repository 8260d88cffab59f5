/** The shared proof of one incident: fetched from this site, verified on this device. */
import {
  dayOf,
  sourceOfAsOf,
  storyOf,
  timeOf,
  type AsOf,
  type Authorities,
  type Story,
} from '@trustmonitor/evidence';
import { parserOf, RootFile, type Bundle } from '@trustmonitor/protocol';
import { authorityInput } from '../authority.ts';
import { element, find, markOf } from '../dom.ts';
import { checksOf, endsOf, holdingOf } from '../result.ts';
import { verifyFile, type Verified } from '../verified.ts';
import { lanesOf, mapOf, type Places } from './picture.ts';
import { timestampsOf } from './timestamps.ts';
import { vouchingOf } from './vouching.ts';

const PENDING_MS = 2_000;
const here = location.pathname.replace(/\/$/, '');
const rootParser = parserOf(RootFile, 'input.malformed');

interface Given {
  readonly bytes: Uint8Array;
  readonly root: RootFile;
  readonly places: Places;
}

/** Null until the witnesses have cosigned. Error messages are shown to the reader. */
async function fetchProof(): Promise<Given | null> {
  const [evidence, root, places] = await Promise.all([
    fetch(`${here}/evidence`),
    fetch(`${here}/root`),
    fetch(`${here}/places`),
  ]);
  if (evidence.status === 409) return null;
  if (evidence.status === 404) {
    throw new Error(
      'There is no proof at this address, or it is no longer shared. Ask who sent you the link.',
    );
  }
  if (!evidence.ok || !root.ok)
    throw new Error(`The site answered ${evidence.status}. Try again later.`);
  return {
    bytes: new Uint8Array(await evidence.arrayBuffer()),
    root: rootParser.parseJson(await root.text(), 'the root file'),
    places: places.ok ? ((await places.json()) as Places) : {},
  };
}

/** `pinning` is the input for an authority; it outlasts each verification. */
function show(given: Given, pinning: Node, authorities?: Authorities): void {
  const verified = verifyFile(given.bytes, given.root, authorities);
  const { report } = verified;
  const proof = find('proof', HTMLElement);
  if (!report.passed) {
    const failed = report.checks.find(({ ok }) => !ok);
    showState(`Not verified: ${failed?.detail ?? 'this is not a proof'}. Do not rely on it.`);
    proof.replaceChildren(...(authorities === undefined ? [] : [pinning]), detailsOf(verified));
  } else {
    const bundle = JSON.parse(new TextDecoder().decode(given.bytes)) as Bundle;
    const story = storyOf(bundle);
    document.title = `${story.headline} · Proof`;
    find('state', HTMLElement).hidden = true;
    proof.replaceChildren(
      ...partsOf(story, given, verified),
      ...(bundle.timestamps === undefined
        ? []
        : [timestampsOf(bundle.timestamps, verified, pinning)]),
      detailsOf(verified),
    );
  }
  proof.hidden = false;
}

function partsOf(story: Story, { root, places }: Given, verified: Verified): Node[] {
  const { asOf } = verified.report;
  const map = mapOf(story.regions, places);
  return [
    element('h1', { id: 'headline' }, story.headline),
    element(
      'p',
      { class: 'banner pass', id: 'verdict' },
      markOf('pass'),
      element('span', {}, `Verified on this device. ${holdingOf(verified.report.checks)}`),
    ),
    lanesOf(story),
    element(
      'p',
      { class: 'legend' },
      'Square: could not use it. Disc: could. Ring: could not tell. Times are UTC.',
    ),
    ...(map === null ? [] : [map]),
    element('h2', {}, 'What each region saw'),
    table(story),
    element('h2', {}, 'What happened'),
    element(
      'ol',
      { class: 'steps' },
      ...story.steps.map(({ atMs, words }) => element('li', {}, momentOf(atMs), ` ${words}`)),
    ),
    ...(asOf === null ? [] : [asOfHint(asOf)]),
    // Kept with the fingerprint that the reader has entered.
    document.querySelector('.vouching') ?? vouchingOf(root),
  ];
}

function asOfHint(asOf: AsOf): Node {
  const text = `As of ${timeOf(asOf.at)} UTC on ${dayOf(asOf.at)} (${sourceOfAsOf(asOf)}).`;
  return element('p', { class: 'hint' }, text);
}

function momentOf(atMs: number): Node {
  const at = new Date(atMs);
  // The tooltip shows local time.
  const title = at.toLocaleString();
  return element('time', { datetime: at.toISOString(), title }, `${dayOf(atMs)}, ${timeOf(atMs)}`);
}

function table({ regions }: Story): Node {
  const rows = regions.map(({ region, group, seen }) =>
    element(
      'tr',
      {},
      element('th', { scope: 'row' }, region),
      element('td', {}, group),
      element('td', {}, seen ?? 'no answer'),
    ),
  );
  const head = ['Region', 'Network', 'Saw'].map((text) => element('th', { scope: 'col' }, text));
  return element(
    'table',
    {},
    element('thead', {}, element('tr', {}, ...head)),
    element('tbody', {}, ...rows),
  );
}

function detailsOf(verified: Verified): Node {
  const { report, openEnds } = verified;
  return element(
    'details',
    {},
    element('summary', {}, 'All checks, and what they leave open'),
    checksOf(verified),
    ...(report.passed ? openEnds.flatMap(([title, ends]) => endsOf(title, ends)) : []),
    element(
      'p',
      {},
      element(
        'a',
        { href: `${here}/evidence`, download: 'evidence.json' },
        'Download the evidence',
      ),
      ' to verify it offline: ',
      element('code', {}, 'trustmonitor verify evidence.json --root root.json'),
    ),
    element('p', { class: 'detail' }, `SHA-256 ${report.bundleDigest}`),
  );
}

function showState(text: string): void {
  const state = find('state', HTMLElement);
  state.hidden = false;
  state.textContent = text;
}

async function start(): Promise<void> {
  try {
    const given = await fetchProof();
    if (given !== null) {
      const pinning: Node = authorityInput((authorities) => show(given, pinning, authorities));
      show(given, pinning);
      return;
    }
    showState('The witnesses are still signing. This takes a moment.');
    setTimeout(() => void start(), PENDING_MS);
  } catch (error) {
    showState(error instanceof Error ? error.message : 'Cannot reach the site.');
  }
}

void start();
