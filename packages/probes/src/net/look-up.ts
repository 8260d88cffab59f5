/**
 * Names to addresses: the hosts file, then the name servers.
 *
 * Uses c-ares, since `getaddrinfo` blocks one of four threads. Each lookup gets a new resolver,
 * because c-ares caches answers per channel.
 */
import { Resolver } from 'node:dns/promises';
import type { IpFamily } from '@trustmonitor/protocol';
import { finishesWithin } from '@trustmonitor/timeouts';
import { codeOf, isExhausted, ProbeFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import { addressesFromHosts, candidateNames } from './system-names.ts';

/** How long to wait for the second address family (RFC 8305 section 3). */
const RESOLUTION_DELAY_MS = 50;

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
  let failure: unknown = null;
  for (const candidate of names) {
    try {
      return await run.step('resolve', (done, fail) => {
        const resolver = makeResolver(run);
        run.onClose(() => resolver.cancel());
        resolveBoth(resolver, candidate, family).then(done, fail);
      });
    } catch (error) {
      // Only NXDOMAIN continues the search; an outage must not look like a missing name.
      failure = error;
      if (!(error instanceof ProbeFailure && error.failureClass === 'dns_nxdomain')) break;
    }
  }
  throw failure;
}

function makeResolver(run: Run): Resolver {
  // c-ares doubles the timeout with each try (1, 2, 4 s); allow enough tries to reach the deadline.
  const remainingMs = Math.max(1, run.remainingMs());
  const timeout = Math.max(50, Math.min(1_000, Math.ceil(remainingMs / 3)));
  const tries = Math.max(3, Math.ceil(Math.log2(remainingMs / timeout + 1)));
  const resolver = new Resolver({ timeout, tries });
  const servers = run.context.resolver?.servers;
  if (servers !== undefined) resolver.setServers(servers);
  return resolver;
}

/** Waits for both families, but at most `RESOLUTION_DELAY_MS` after the first. */
async function resolveBoth(resolver: Resolver, name: string, family: IpFamily): Promise<Answers> {
  const found: { 4: readonly string[]; 6: readonly string[] } = { 4: [], 6: [] };
  const codes: string[] = [];
  const query = async (version: 4 | 6): Promise<void> => {
    try {
      found[version] = await (version === 4 ? resolver.resolve4(name) : resolver.resolve6(name));
    } catch (error) {
      codes.push(codeOf(error) || 'unknown');
      throw error;
    }
  };
  const queries = [
    ...(family === 'ipv6' ? [] : [query(4)]),
    ...(family === 'ipv4' ? [] : [query(6)]),
  ];
  const all = Promise.allSettled(queries);
  await Promise.any(queries).catch(() => {
    throw worstOf(name, codes);
  });
  const isComplete = await finishesWithin(RESOLUTION_DELAY_MS, all);
  const addresses = [...found[4], ...found[6]];
  const later = all.then(() =>
    [...found[4], ...found[6]].filter((one) => !addresses.includes(one)),
  );
  return { addresses, later: isComplete ? null : later };
}

/** NXDOMAIN from one name server outranks a timeout from another. */
function worstOf(name: string, codes: readonly string[]): ProbeFailure {
  const exhausted = codes.find(isExhausted);
  if (exhausted !== undefined) {
    return new ProbeFailure('agent_overloaded', `${name} could not be looked up: ${exhausted}`);
  }
  if (codes.includes('ENOTFOUND')) {
    return new ProbeFailure('dns_nxdomain', `${name} does not exist`);
  }
  if (codes.includes('ETIMEOUT')) {
    return new ProbeFailure('dns_timeout', `no name server answered about ${name}`);
  }
  if (codes.every((code) => code === 'ENODATA')) {
    return new ProbeFailure('dns_failure', `${name} exists but has no address`);
  }
  // If the local resolver is down, that says nothing about the name.
  if (codes.every((code) => code === 'ECONNREFUSED')) {
    return new ProbeFailure('dns_failure', 'this agent cannot reach its name servers', 'network');
  }
  const code = codes.find((one) => one !== 'ENODATA') ?? 'unknown';
  return new ProbeFailure('dns_failure', `the name server answered ${code} about ${name}`);
}
