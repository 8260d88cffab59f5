/** Asks a domain's registry about its registration (RFC 9082, 9083), found through RFC 9224. */
import type { OutboundClient } from '@trustmonitor/outbound';
import { DAY_MS } from '@trustmonitor/protocol';
import { withTimeLimit } from '@trustmonitor/timeouts';
import Type, { type Static } from 'typebox';
import { Value } from 'typebox/value';
import { valueOf } from '../../platform/runtime/environment.ts';
import { outside } from '../../platform/runtime/outside.ts';

const TIMEOUT_MS = 10_000;
const STALE_MS = 400 * DAY_MS;
const MAX_BYTES = 1_048_576;

const Bootstrap = Type.Object({ services: Type.Array(Type.Array(Type.Array(Type.String()))) });
const Domain = Type.Object({
  objectClassName: Type.Literal('domain'),
  status: Type.Optional(Type.Array(Type.String())),
  links: Type.Optional(Type.Unknown()),
  events: Type.Optional(
    Type.Array(
      Type.Object({
        eventAction: Type.Optional(Type.String()),
        eventDate: Type.Optional(Type.String()),
      }),
    ),
  ),
});

type Domain = Static<typeof Domain>;
const RegistrarLink = Type.Object({
  rel: Type.Literal('related'),
  href: Type.String({ pattern: '^https?://.*/domain/' }),
});

/** Past its end, a registry may renew a domain in advance, whether or not its owner has paid. */
export const AUTO_RENEWED = 'auto renew period';

/** The statuses of RFC 8056 with which a domain is not published in the DNS. */
const HOLDS = ['client hold', 'server hold', 'redemption period', 'pending delete'];

export type Registration =
  | { readonly state: 'registered'; readonly expiresAt: Date | null; readonly holds: string[] }
  | { readonly state: 'no_rdap' | 'not_found' };

export class RdapClient {
  readonly #bootstrapUrl: string;
  #registries: ReadonlyMap<string, string> = new Map();
  #readAtMs = -Infinity;

  constructor(bootstrapUrl: string) {
    this.#bootstrapUrl = bootstrapUrl;
  }

  /** Reads the list of registries, once a day. */
  async prepare(nowMs: number, signal: AbortSignal): Promise<void> {
    if (Math.abs(nowMs - this.#readAtMs) < DAY_MS) return;
    const list = await getJson(outside.setting, this.#bootstrapUrl, signal);
    if (!Value.Check(Bootstrap, list)) {
      throw new Error(`${this.#bootstrapUrl} is not a list of RDAP registries`);
    }
    this.#registries = new Map(
      list.services.flatMap(([suffixes = [], urls = []]) => {
        const url = urls.find((one) => one.startsWith('https:')) ?? urls[0];
        return url === undefined ? [] : suffixes.map((one) => [one.toLowerCase(), url] as const);
      }),
    );
    this.#readAtMs = nowMs;
  }

  async lookUp(domain: string, signal: AbortSignal): Promise<Registration> {
    const labels = domain.split('.');
    const [base] = labels.flatMap((_, i) => this.#registries.get(labels.slice(i).join('.')) ?? []);
    if (base === undefined) return { state: 'no_rdap' };
    const url = `${base.replace(/\/$/, '')}/domain/${encodeURIComponent(domain)}`;
    // The operator's own list may name registries in their network.
    const isOwnList = this.#bootstrapUrl !== valueOf({}, 'TM_RDAP_BOOTSTRAP_URL');
    const client = isOwnList ? outside.setting : outside.registry;
    const answer = await getJson(client, url, signal);
    if (answer === null) return { state: 'not_found' };
    if (!Value.Check(Domain, answer)) throw new Error(`${url} does not describe a domain`);
    const links: unknown[] = Array.isArray(answer.links) ? answer.links : [];
    const link = links.find((one) => Value.Check(RegistrarLink, one));
    // Without the registrar's answer, the registry's status still warns.
    const second = link && (await getJson(client, link.href, signal).catch(() => null));
    signal.throwIfAborted();
    return readRegistration(answer, Value.Check(Domain, second) ? second : null);
  }
}

const listEnds = (domain: Domain | null, action = /^(?:registrar )?expiration$/i): number[] =>
  (domain?.events ?? [])
    .filter(({ eventAction = '' }) => action.test(eventAction))
    .map(({ eventDate = '' }) => Date.parse(eventDate))
    .filter((ms) => ms > 0);

/** Some servers write EPP's `clientHold` for `client hold`. */
const squeeze = (status: string): string => status.toLowerCase().replace(/[ _-]/g, '');

function readRegistration(registry: Domain, registrar: Domain | null): Registration {
  const own = listEnds(registry);
  // A registry renews in advance by one year, so an end before that is from a former registrar's stale record.
  const isCurrent = (ms: number): boolean => own.every((end) => end - ms < STALE_MS);
  const others = listEnds(registrar).filter(isCurrent);
  const ends = [...own, ...others];
  const statuses = new Set(registry.status?.map(squeeze));
  // The registrar's own date tells whether the renewal was paid. One that repeats the status may repeat the date too.
  const isSettled =
    [registry, registrar].some((one) => listEnds(one, /^registrar expiration$/i).some(isCurrent)) ||
    (others.length > 0 &&
      registrar?.status?.map(squeeze).includes(squeeze(AUTO_RENEWED)) === false);
  return {
    state: 'registered',
    expiresAt: ends.length === 0 ? null : new Date(Math.min(...ends)),
    holds: [...HOLDS, ...(isSettled ? [] : [AUTO_RENEWED])].filter((one) =>
      statuses.has(squeeze(one)),
    ),
  };
}

/** Null for the registry's 404. Throws for any other answer that is not JSON with status 200. */
function getJson(client: OutboundClient, url: string, stopping: AbortSignal): Promise<unknown> {
  return withTimeLimit(TIMEOUT_MS, stopping, async (signal) => {
    const headers = { accept: 'application/rdap+json, application/json' };
    const reply = await client.request(url, { headers, signal, followRedirects: true });
    const body = await reply.bytes(MAX_BYTES);
    const text = new TextDecoder().decode(body ?? undefined);
    // An HTML page is from a web server in front of the registry.
    if (reply.status === 404 && !/^\s*</.test(text)) return null;
    if (reply.status !== 200) throw new Error(`${url} answered HTTP ${reply.status}`);
    try {
      return JSON.parse(text) as unknown;
    } catch (cause) {
      throw new Error(`${url} did not answer with JSON of at most 1 MiB`, { cause });
    }
  });
}
