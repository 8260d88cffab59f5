/**
 * Names to addresses: the hosts file, then the name servers.
 *
 * `getaddrinfo` would block one of four threads, and may answer from a cache.
 */
import { setMaxListeners } from 'node:events';
import type { IpFamily } from '@trustmonitor/protocol';
import { finishesWithin } from '@trustmonitor/timeouts';
import { ProbeFailure, toProbeFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import { askResolvers } from './ask-resolvers.ts';
import { addressesFromHosts, candidateNames, systemNameServers } from './system-names.ts';

/** How long to wait for the second address family (RFC 8305 section 3). */
const RESOLUTION_DELAY_MS = 50;

const TYPES = { any: ['A', 'AAAA'], ipv4: ['A'], ipv6: ['AAAA'] } as const;

export interface Answers {
  /** IPv4 before IPv6. */
  readonly addresses: readonly string[];
  /** Addresses of the slower family. Never rejects. */
  readonly later: Promise<readonly string[]> | null;
}

/** Throws `dns_nxdomain`, `dns_timeout` or `dns_failure`. */
export async function lookUp(run: Run, name: string, family: IpFamily): Promise<Answers> {
  const settings = run.context.resolver;
  const path = settings?.hostsFile === undefined ? '/etc/hosts' : settings.hostsFile;
  const known = await addressesFromHosts(name.replace(/\.$/, ''), path);
  if (known.length > 0) return { addresses: known, later: null };

  // With custom name servers, the search list is not applied.
  const names = settings?.servers === undefined ? await candidateNames(name) : [name];
  const servers = settings?.servers ?? (await systemNameServers());
  let failure: unknown = null;
  for (const candidate of names) {
    try {
      return await run.step('resolve', (done, fail) => {
        resolveBoth(run, servers, candidate, family).then(done, fail);
      });
    } catch (error) {
      // Only NXDOMAIN continues the search; an outage must not look like a missing name.
      failure = error;
      if (!(error instanceof ProbeFailure && error.failureClass === 'dns_nxdomain')) break;
    }
  }
  throw failure;
}

/** Waits for both families, but at most `RESOLUTION_DELAY_MS` after the first address. */
async function resolveBoth(
  run: Run,
  servers: readonly string[],
  name: string,
  family: IpFamily,
): Promise<Answers> {
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  // A reason spares the stack trace of the default one.
  run.onClose(() => closing.abort('closed'));
  const found: Record<'A' | 'AAAA', readonly string[]> = { A: [], AAAA: [] };
  const failures: ProbeFailure[] = [];
  const queries = TYPES[family].map(async (type) => {
    try {
      found[type] = await askResolvers(
        servers,
        { name: name.replace(/\.$/, ''), type },
        closing.signal,
      );
    } catch (error) {
      failures.push(toProbeFailure(error));
    }
    return found[type].length > 0;
  });
  const all = Promise.all(queries);
  if (!(await Promise.race(queries)) && !(await all).includes(true)) throw worstOf(name, failures);
  const isComplete = await finishesWithin(RESOLUTION_DELAY_MS, all);
  const addresses = [...found.A, ...found.AAAA];
  if (isComplete) return { addresses, later: null };
  const later = finishesWithin(Math.max(0, run.remainingMs()), all).then(() =>
    [...found.A, ...found.AAAA].filter((one) => !addresses.includes(one)),
  );
  return { addresses, later };
}

/** The agent's own failure outranks NXDOMAIN, which outranks any other answer. */
function worstOf(name: string, failures: readonly ProbeFailure[]): ProbeFailure {
  return (
    failures.find(({ attribution }) => attribution === 'self') ??
    failures.find(({ failureClass }) => failureClass === 'dns_nxdomain') ??
    failures[0] ??
    new ProbeFailure('dns_failure', `${name} exists but has no address`)
  );
}
