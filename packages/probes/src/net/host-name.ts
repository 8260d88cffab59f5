/** Normalises a host name to the one form that the guard, DNS and TLS all use. */
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import ipaddr from 'ipaddr.js';
import { parse } from 'tldts';
import { ProbeFailure } from '../failure.ts';

/** Already canonical and not numeric, which saves parsing most hosts. */
const PLAIN_NAME = /^(?!.*xn--)(?:[a-z0-9_-]+\.)*[a-z][a-z0-9-]*$/;

/**
 * `host` as URLs spell it: lower case, punycode, and numbers in any base as a dotted IPv4
 * address (0x7f.1, 2130706433 and 0177.0.0.1 are all 127.0.0.1), so that the guard and the
 * socket see the same thing.
 */
export function canonicalHost(host: string): string {
  if (PLAIN_NAME.test(host)) return host;
  if (isIP(host) !== 0) return host.toLowerCase();
  try {
    return hostAndPort(new URL(`http://${host}`)).host;
  } catch {
    throw new ProbeFailure('dns_nxdomain', `"${host}" cannot be a host name`, 'target');
  }
}

/** As sockets expect them: IPv6 without brackets, and the default port filled in. */
export function hostAndPort({ protocol, hostname, port }: URL): { host: string; port: number } {
  const defaultPort = protocol === 'https:' || protocol === 'wss:' ? 443 : 80;
  const host = hostname.startsWith('[') ? hostname.slice(1, -1) : hostname;
  return { host, port: Number(port || defaultPort) };
}

/** Parses a name server: `host`, `host:port` or `[IPv6]:port`. */
export function splitPort(text: string): { address: string; port: number } {
  const match = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(text);
  // No match means several colons and no brackets: a bare IPv6 address.
  return { address: match?.[1] ?? match?.[2] ?? text, port: Number(match?.[3] ?? 53) };
}

/** For certificates and SNI: without the trailing dot (RFC 6066 section 3). */
export function certificateName(host: string): string {
  return canonicalHost(host).replace(/\.$/, '');
}

export function isLocalhost(name: string): boolean {
  return /(?:^|\.)localhost\.?$/.test(name);
}

/** Reserved top-level domains, as used in examples and tests. */
const RESERVED: ReadonlySet<string> = new Set(['example', 'invalid', 'onion', 'test']);

/** Whether `name` is below a top-level domain of the Internet, and not one of a private network. */
export function isPublicName(name: string): boolean {
  const { isIcann, publicSuffix } = parse(name);
  return isIcann === true || RESERVED.has(publicSuffix ?? '');
}

/**
 * The domain that someone registered for `host`. Null for addresses, private and reserved names
 * (RFC 2606), and names below a provider's domain, such as `shop.github.io`.
 */
export function registeredDomain(host: string): string | null {
  const { domain, isIcann } = parse(domainToASCII(host), { allowPrivateDomains: true });
  if (isIcann !== true || domain === null) return null;
  return /^example\.(?:com|net|org)$|\.(?:arpa|onion)$/.test(domain) ? null : domain;
}

/** The name to query: punycode, or the reverse name for a PTR lookup of an address. */
export function questionName(host: string, recordType: string): string {
  if (recordType === 'PTR' && isIP(host) !== 0) return reverseName(host);
  const name = host.replace(/\.$/, '');
  // Record names need not be host names (`_dmarc`, `*`), so only non-ASCII ones are converted.
  // eslint-disable-next-line no-control-regex -- matches all of ASCII
  return /^[\u0000-\u007f]*$/.test(name) ? name : domainToASCII(name) || name;
}

/** RFC 1035 section 3.5, and RFC 3596 section 2.5. */
export function reverseName(address: string): string {
  const parsed = ipaddr.process(address);
  const bytes = parsed.toByteArray();
  if (parsed.kind() === 'ipv4') return `${bytes.toReversed().join('.')}.in-addr.arpa`;
  const digits = bytes.flatMap((byte) => [byte >> 4, byte & 15]).map((one) => one.toString(16));
  return `${digits.toReversed().join('.')}.ip6.arpa`;
}
