/** Which parts of the agent could have caused a failure. Pure. */
import { isIP } from 'node:net';
import { isTargetsAnswer, type CheckDefinition, type Result } from '@trustmonitor/protocol';
import { PRIVATE_RANGES, overlaps, rangeOf } from '../address-ranges.ts';

/** `names`: the resolver finds the canaries. `nameServers`: it responds at all, which takes no canary. */
export type Suspect = 'names' | 'nameServers' | 'ipv4' | 'ipv6';

/** These hide which lookup or connection failed. */
const OPAQUE: ReadonlySet<string> = new Set([
  'plugin_critical',
  'step_failed',
  'oauth_unavailable',
]);

/** Null if nothing needs testing. Otherwise the uplink is suspect too. */
export function listSuspects(
  attempt: Pick<Result, 'failure' | 'response' | 'phases'>,
  check: CheckDefinition,
): Suspect[] | null {
  const { failure, response, phases } = attempt;
  if (failure === null || failure.attribution === 'self' || isTargetsAnswer(attempt)) return null;
  const address = response?.address ?? null;
  const server = 'dns' in check ? check.dns.server : undefined;
  const isLookup = failure.attribution === 'resolver' || failure.class === 'dns_failure';
  // A name server that the monitor names is a target like any other, once its address is known.
  if (isLookup && (typeof server !== 'string' || address === null))
    return failure.class === 'dns_nxdomain' ? ['names'] : ['names', 'nameServers'];
  if (server === null) return ['names'];
  // It abstains already. A machine without IPv6 has no fault.
  if (failure.attribution === 'network') return [];
  if (OPAQUE.has(failure.class)) return ['names', 'ipv4'];
  if (address === null) return ['ipv4'];
  // If no address connects, IPv4 decides: many working targets have a dead IPv6 address.
  const isUnconnected = phases.connectUs === null || failure.class.startsWith('connect_');
  const ipv4 = isUnconnected ? response?.addresses.find((one) => isIP(one) === 4) : undefined;
  return suspectsOnWayTo(ipv4 ?? address);
}

/** A private network works without the internet's IPv6, or its IPv4. */
export function suspectsOnWayTo(address: string): Suspect[] {
  const range = rangeOf(address);
  if (range === null || overlaps(range, PRIVATE_RANGES)) return [];
  return [range[0].kind()];
}
