/** Whether a check may be made public: by the addresses that the own agents have seen, and by what it sends. */
import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { Guard } from '@trustmonitor/probes/borrowed';
import {
  checkKindOf,
  exposedSecrets,
  looksSecret,
  type CheckDefinition,
  type Monitor,
  type Result,
} from '@trustmonitor/protocol';
import { addressesIn } from '../../core/rounds/private-targets.ts';

const LOOK_UP_MS = 1_500;
const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/i;

/** `unknown`: nothing shows that it is private, and nothing that it is not. */
export type Exposure = 'public' | 'private' | 'unknown';

/** `results`: those of this round, and the last good ones. */
export async function exposureOf(
  check: CheckDefinition,
  results: readonly Result[],
  guard: Guard,
): Promise<Exposure> {
  const { hostsOf, whyPrivate } = await import('@trustmonitor/probes/borrowed');
  const hosts = hostsOf(check);
  const seen = results.flatMap(({ response }) => response ?? []);
  const isPrivate = (addresses: readonly string[]): boolean =>
    hosts.some((host) => whyPrivate(host, addresses, guard) !== null);
  const known = seen.flatMap((one) => addressesIn(check, one));
  if (
    isPrivate(known) ||
    known.some((address) => guard.refusal(address, hosts[0] ?? '') !== null)
  ) {
    return 'private';
  }
  const [host] = hosts;
  if (host === undefined) return 'unknown';
  const query = checkKindOf(check).nameQueryOf?.(check);
  if (isIP(host) !== 0 || query?.asksForAddresses === false) return 'public';
  // After a redirect, such as from an intranet to its sign-in provider, a result has only the last host's addresses.
  const own = seen.filter(({ redirects }) =>
    redirects.every((url) => new URL(url).hostname === host),
  );
  if (own.some((one) => addressesIn(check, one).length > 0)) return 'public';
  const found = own.length === seen.length ? [] : await lookUp(host);
  if (found.length === 0) return 'unknown';
  return isPrivate(found) ? 'private' : 'public';
}

/** Names what looks like a secret and is not stored as one, such as the key in a webhook's path. */
export function suspectIn(monitor: Monitor): string | null {
  const { check } = monitor;
  // Of the types that Globalping runs, no other sends more than the name of its host.
  if (check.type !== 'http') return null;
  const { pathname, search } = new URL(check.url);
  const parts = (pathname + search).split(/[/:;.,?&=]|%[0-9a-f]{2}/i);
  if (UUID.test(pathname) || parts.some((part) => looksSecret('', part)))
    return 'a part of the URL';
  return exposedSecrets(monitor)[0] ?? null;
}

/** Not by the system's resolver, whose threads would hang while the link is down. */
async function lookUp(host: string): Promise<string[]> {
  const resolver = new Resolver({ timeout: LOOK_UP_MS, tries: 1 });
  const found = await Promise.allSettled([resolver.resolve4(host), resolver.resolve6(host)]);
  return found.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
}
