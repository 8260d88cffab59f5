/** Whether a target may be named to a place outside. */
import { isIP } from 'node:net';
import { checkKindOf, serviceEndpointsOf, type CheckDefinition } from '@trustmonitor/protocol';
import type { Guard } from '../guard.ts';
import { canonicalHost, hostAndPort, isPublicName, splitPort } from '../net/host-name.ts';

/** Stands in for a name's address, so that the guard says whether it allows the name. */
const SOME_PRIVATE_ADDRESS = '169.254.0.1';

/** The hosts that a check connects to first. */
export function hostsOf(check: CheckDefinition): string[] {
  const kind = checkKindOf(check);
  if ('host' in check) {
    const server = kind.nameQueryOf?.(check).server ?? null;
    return server === null ? [check.host] : [check.host, splitPort(server).address];
  }
  if (kind.serviceOf !== undefined) return serviceEndpointsOf(check).map(({ host }) => host);
  const urls = (kind.embeddedIn?.(check) ?? []).flatMap((part) =>
    'url' in part && URL.canParse(part.url) ? [new URL(part.url)] : [],
  );
  return [...new Set(urls.map((url) => hostAndPort(url).host))];
}

/** Null for a public host. `addresses`: those that it is known to have. */
export function whyPrivate(
  host: string,
  addresses: readonly string[],
  guard: Guard,
): string | null {
  const name = isIP(host) === 0 && URL.canParse(`http://${host}`) ? canonicalHost(host) : host;
  if (isIP(name) !== 0) return guard.refusal(name, name);
  const isAllowed = guard.refusal(SOME_PRIVATE_ADDRESS, name) === null;
  if (!isAllowed && !isPublicName(name)) return `${name} is a private name`;
  return addresses.flatMap((address) => guard.refusal(address, name) ?? [])[0] ?? null;
}
