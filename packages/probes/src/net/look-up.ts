/**
 * Names to addresses: the hosts file, then the name servers.
 *
 * `getaddrinfo` would block one of four threads, and may answer from a cache.
 */
import { setMaxListeners } from 'node:events';
import { isIP } from 'node:net';
import type { IpFamily } from '@trustmonitor/protocol';
import { finishesWithin } from '@trustmonitor/timeouts';
import { deadlineFailure, ProbeFailure, toProbeFailure } from '../failure.ts';
import type { LookupOutcome } from '../probe.ts';
import type { Run } from '../run.ts';
import { NoAddress, askResolvers, classifyLookup } from './ask-resolvers.ts';
import { askSystem, isMulticastName } from './multicast-names.ts';
import {
  addressesFromHosts,
  candidateNames,
  hostsPath,
  looksPublic,
  searchList,
  systemNameServers,
} from './system-names.ts';

/** How long to wait for the second address family (RFC 8305 section 3). */
const RESOLUTION_DELAY_MS = 50;

/** How long a name waits for its completions before it is tried as it is. */
const SEARCH_FIRST_MS = 1_000;
/** A label that only a wildcard answers for. */
const NOBODY = 'trustmonitor-no-such-name';

const TYPES = { any: ['A', 'AAAA'], ipv4: ['A'], ipv6: ['AAAA'] } as const;
const ADDRESS_WORDS = { any: 'address', ipv4: 'IPv4 address', ipv6: 'IPv6 address' } as const;

export interface Answers {
  /** IPv4 before IPv6. */
  readonly addresses: readonly string[];
  /** Addresses of the slower family. Never rejects. */
  readonly later: Promise<readonly string[]> | null;
}

/** Throws `dns_nxdomain`, `dns_timeout` or `dns_failure`. */
export async function lookUp(run: Run, name: string, family: IpFamily): Promise<Answers> {
  const settings = run.context.resolver;
  const path = settings?.hostsFile === undefined ? hostsPath() : settings.hostsFile;
  const known = await addressesFromHosts(name.replace(/\.$/, ''), path);
  if (known.length > 0) return { addresses: known, later: null };

  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  // A reason spares the stack trace of the default one.
  run.onClose(() => closing.abort('closed'));
  const ask: Ask = async (candidate) => {
    const servers = settings?.servers ?? (await systemNameServers(candidate));
    return resolveBoth(run, servers, candidate, family, closing.signal);
  };
  const find = (): Promise<Answers> => {
    // With custom name servers, the search list is not applied.
    if (settings?.servers !== undefined) return ask(name);
    if (isMulticastName(name)) return findMulticast(name, ask, closing.signal);
    // Windows has its search list and a VPN's rules in no file.
    if (process.platform === 'win32') return orAskSystem(ask(name), name, closing.signal);
    return looksPublic(name) && !name.endsWith('.')
      ? findPublic(run, name, ask)
      : findPrivate(name, ask);
  };
  const beganAt = performance.now();
  try {
    const answers = await run.step<Answers>(
      'resolve',
      (done, fail) => void find().then(done, fail),
    );
    noteLookup(run, name, 'found', beganAt, answers.addresses[0]);
    return answers;
  } catch (error) {
    noteLookup(run, name, classifyLookup(error), beganAt);
    throw error;
  }
}

/** Reports an answer of the agent's own resolver. A retry would add to the load for which it refuses or fails. */
export function noteLookup(
  { context }: Run,
  name: string,
  outcome: LookupOutcome,
  beganAt: number,
  address = '',
): void {
  const { resolverWatch } = context;
  if (resolverWatch === undefined || isMulticastName(name)) return;
  const type = isIP(address) === 0 ? null : isIP(address) === 4 ? 'A' : 'AAAA';
  resolverWatch.note(name.toLowerCase().replace(/\.$/, ''), outcome, beganAt, type);
  if (outcome === 'refused' || (outcome !== 'found' && resolverWatch.isFailing))
    context.forbidRetry?.();
}

type Ask = (name: string) => Promise<Answers>;

/** Only this continues a search; an outage must not look like a missing name. */
const isAbsent = (error: unknown): error is ProbeFailure => classifyLookup(error) === 'absent';

async function findPrivate(name: string, ask: Ask): Promise<Answers> {
  let failure: unknown;
  for (const candidate of await candidateNames(name)) {
    try {
      return await ask(candidate);
    } catch (error) {
      if (!isAbsent(error)) throw error;
      if (candidate === name) failure = error;
    }
  }
  throw failure;
}

/** `api.prod` may be a public name, or a service in the namespace `prod`. */
async function findPublic(run: Run, name: string, ask: Ask): Promise<Answers> {
  const { domains, ndots } = await searchList();
  if (domains.length === 0) return ask(name);
  let searched: Promise<Answers | null> | undefined;
  const search = async (withinMs: number): Promise<Answers | null> => {
    searched ??= findCompletion(name, domains, ask);
    return (await finishesWithin(Math.max(0, Math.min(withinMs, run.remainingMs() / 2)), searched))
      ? searched
      : null;
  };
  // The system does this for longer names too, which would multiply the queries of most checks.
  const early = ndots > 1 && name.split('.').length === 2 ? await search(SEARCH_FIRST_MS) : null;
  try {
    return early ?? (await ask(name));
  } catch (error) {
    const late = isAbsent(error) ? await search(Infinity) : null;
    if (late === null) throw error;
    return late;
  }
}

/** Never one that a wildcard gives, which would hide the loss of a public domain. Never rejects. */
async function findCompletion(
  name: string,
  domains: readonly string[],
  ask: Ask,
): Promise<Answers | null> {
  const sibling = name.replace(/^[^.]+/, NOBODY);
  const searches = domains.map(async (domain) => {
    const found = await ask(`${name}.${domain}`).catch(() => null);
    return found !== null && (await ask(`${sibling}.${domain}`).then(() => false, isAbsent))
      ? found
      : null;
  });
  for (const search of searches) if ((await search) !== null) return search;
  return null;
}

/** Some networks have such names in their name servers, which answer sooner. */
async function findMulticast(name: string, ask: Ask, signal: AbortSignal): Promise<Answers> {
  try {
    return await orAskSystem(findPrivate(name, ask), name, signal);
  } catch (error) {
    if (!isAbsent(error)) throw error;
    const advice =
      'if it is announced by mDNS, install libnss-mdns for the agent, or write its IP address';
    throw new ProbeFailure(error.failureClass, `${error.message}: ${advice}`);
  }
}

async function orAskSystem(
  asked: Promise<Answers>,
  name: string,
  signal: AbortSignal,
): Promise<Answers> {
  try {
    return await asked;
  } catch (error) {
    const addresses = await askSystem(name, signal);
    if (addresses.length === 0) throw error;
    return { addresses, later: null };
  }
}

/** Waits for both families, but at most `RESOLUTION_DELAY_MS` after the first address. */
async function resolveBoth(
  run: Run,
  servers: readonly string[],
  name: string,
  family: IpFamily,
  signal: AbortSignal,
): Promise<Answers> {
  // A search may outlast its attempt.
  if (signal.aborted) throw deadlineFailure('resolve');
  const found: Record<'A' | 'AAAA', readonly string[]> = { A: [], AAAA: [] };
  const failures: ProbeFailure[] = [];
  const isSentOnce = run.context.resolverWatch?.isFailing === true;
  const queries = TYPES[family].map(async (type) => {
    try {
      found[type] = await askResolvers(
        servers,
        { name: name.replace(/\.$/, ''), type, isSentOnce },
        signal,
      );
    } catch (error) {
      failures.push(toProbeFailure(error));
    }
    return found[type].length > 0;
  });
  const all = Promise.all(queries);
  if (!(await Promise.race(queries)) && !(await all).includes(true))
    throw worstOf(name, family, failures);
  const isComplete = await finishesWithin(RESOLUTION_DELAY_MS, all);
  const addresses = [...found.A, ...found.AAAA];
  if (isComplete) return { addresses, later: null };
  const later = finishesWithin(Math.max(0, run.remainingMs()), all).then(() =>
    [...found.A, ...found.AAAA].filter((one) => !addresses.includes(one)),
  );
  return { addresses, later };
}

/** The agent's own failure outranks NXDOMAIN, which outranks any other answer. */
function worstOf(name: string, family: IpFamily, failures: readonly ProbeFailure[]): ProbeFailure {
  return (
    failures.find(({ attribution }) => attribution === 'self') ??
    failures.find(({ failureClass }) => failureClass === 'dns_nxdomain') ??
    failures[0] ??
    new NoAddress('dns_failure', `${name} exists but has no ${ADDRESS_WORDS[family]}`)
  );
}
