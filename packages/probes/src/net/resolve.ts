/** Resolves a host to the permitted addresses to connect to. */
import { isIP } from 'node:net';
import type { IpFamily } from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import { canonicalHost, isLocalhost } from './host-name.ts';
import { type Answers, lookUp } from './look-up.ts';
import type { Candidates } from './race.ts';

export const MAX_ADDRESSES = 16;

/**
 * Resolves `host`, records its addresses, and returns those that the guard allows, alternating IPv4
 * and IPv6. Throws `blocked_target` if it allows none.
 */
export async function resolveTarget(
  run: Run,
  host: string,
  family: IpFamily,
): Promise<Candidates<string>> {
  const startedAt = performance.now();
  const name = canonicalHost(host);
  const { context } = run;
  const pinned = context.pins?.find(host);
  let answers: Answers;
  try {
    if (pinned !== undefined) answers = { addresses: [pinned], later: null };
    else if (isIP(name) !== 0) answers = { addresses: [name], later: null };
    else answers = await lookUp(run, name, family);
  } finally {
    run.mark('resolveUs', startedAt);
  }
  const { addresses, later } = answers;
  run.seen.addresses = [];
  const known = permitted(run, name, ofFamily(addresses, family, name));
  if (known.length > 0) {
    const ordered = context.choice?.order(name, known) ?? known;
    return { known: ordered, later: later?.then((more) => permitted(run, name, more)) ?? null };
  }
  const waitedAt = performance.now();
  const late =
    later === null
      ? []
      : await run.step<readonly string[]>('resolve', (done) => void later.then(done));
  run.mark('resolveUs', waitedAt);
  const rest = permitted(run, name, late);
  if (rest.length === 0) throw blocked(run, name, addresses);
  return { known: rest, later: null };
}

/** Records the addresses, and returns the allowed ones in connection order. */
function permitted(run: Run, name: string, addresses: readonly string[]): string[] {
  const { seen, context } = run;
  // A copy: a report may hold the list when late addresses arrive.
  const recorded = (seen.addresses = seen.addresses.slice());
  const passing: string[] = [];
  const refused: string[] = [];
  for (const address of addresses) {
    if (recorded.length < MAX_ADDRESSES && !recorded.includes(address)) recorded.push(address);
    const refusal = context.guard.refusal(address, name);
    if (refusal !== null) refused.push(`${address} is not probed: ${refusal}`);
    else if (!passing.includes(address)) passing.push(address);
  }
  // Two loopback addresses are normal.
  if (refused.length > 0 && passing.length > 0 && !isLocalhost(name)) {
    for (const text of refused) run.warn('address_blocked', text);
  }
  return interleave(passing);
}

function blocked(run: Run, name: string, [first = '']: readonly string[]): ProbeFailure {
  run.tries(first);
  const reason = run.context.guard.refusal(first, name) ?? 'not allowed';
  return new ProbeFailure('blocked_target', reason);
}

/** RFC 8305 section 4, but IPv4 first: most agents have poor IPv6, or none. */
function interleave(addresses: string[]): string[] {
  if (addresses.length < 2) return addresses;
  const ipv4 = addresses.filter((address) => isIP(address) === 4);
  const ipv6 = addresses.filter((address) => isIP(address) === 6);
  const pairs = Math.max(ipv4.length, ipv6.length);
  return Array.from({ length: pairs }, (_, i) => [ipv4[i], ipv6[i]])
    .flat()
    .filter((address) => address !== undefined);
}

function ofFamily(addresses: readonly string[], family: IpFamily, name: string): readonly string[] {
  if (family === 'any') return addresses;
  const wanted = addresses.filter((address) => isIP(address) === (family === 'ipv4' ? 4 : 6));
  if (wanted.length > 0) return wanted;
  const label = family === 'ipv4' ? 'IPv4' : 'IPv6';
  throw new ProbeFailure('dns_failure', `${name} has no ${label} address`);
}
