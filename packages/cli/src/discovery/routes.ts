/** Which routes are checked, and at what address. */
import { BlockList, isIP } from 'node:net';
import { parse } from 'tldts';
import type { Route } from './source.ts';

export const USUAL_PORTS = { http: 80, https: 443, tcp: null };

/** `shop.example:8443/cart`, without a usual port or a lone slash. */
export function addressOf({ scheme, host, port, path }: Route): string {
  const name = isIP(host) === 6 ? `[${host}]` : host;
  const isUsual = port === undefined || port === USUAL_PORTS[scheme];
  return `${name}${isUsual ? '' : `:${port}`}${path === '/' ? '' : path}`;
}

/** One route for each address. HTTP beside HTTPS is usually a redirect, so HTTPS wins. */
export function distinct(routes: readonly Route[]): Route[] {
  const byAddress = new Map<string, Route>();
  for (const route of routes) {
    const address = route.name ?? addressOf(route);
    if (byAddress.get(address)?.scheme !== 'https') byAddress.set(address, route);
  }
  return [...byAddress.values()];
}

/** False for wildcards, templates and other patterns. */
export const isHost = (host: string): boolean =>
  /^[\p{L}\p{N}_][\p{L}\p{N}_.-]*$/u.test(host) || isIP(host) !== 0;

/** The literal start of a pattern that goes on with "anything", such as `/api/*`; else null. */
export function literalPath(pattern: string): string | null {
  const path = pattern.replace(/^\^/, '').replace(/(?:\(\/\|\$\))?(?:\(\.\*\)|\.\*|\*)?\$?$/, '');
  if (path === '') return '/';
  return /^\/[^\s*?+|()[\]{}\\^$]*$/.test(path) ? path : null;
}

/** RFC 6890. */
const PRIVATE = new BlockList();
for (const block of [
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '198.18.0.0/15',
  '::/127',
  'fc00::/7',
  'fe80::/10',
]) {
  const [address = '', bits] = block.split('/');
  PRIVATE.addSubnet(address, Number(bits), isIP(address) === 6 ? 'ipv6' : 'ipv4');
}

/** Judged by the name alone: the discoverer's resolver is not the one that users have. */
export function isPublic(host: string): boolean {
  const family = isIP(host);
  if (family !== 0) return !PRIVATE.check(host, family === 6 ? 'ipv6' : 'ipv4');
  const { isIcann, domain } = parse(host);
  return isIcann === true && domain !== null && !host.endsWith('.arpa');
}
