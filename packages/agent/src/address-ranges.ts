/** Addresses and networks, and which of them no ban may touch. */
import { isIP } from 'node:net';
import ipaddr from 'ipaddr.js';

export type Range = readonly [address: ipaddr.IPv4 | ipaddr.IPv6, bits: number];

/** Null unless the text is an address or a CIDR network. */
export function rangeOf(text: string): Range | null {
  const [, host = '', prefix] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  if (isIP(host) === 0 || !ipaddr.isValid(host)) return null;
  const address = ipaddr.process(host);
  const width = address.kind() === 'ipv4' ? 32 : 128;
  const bits = prefix === undefined ? width : Number(prefix);
  return bits <= width ? [address, bits] : null;
}

export const rangesOf = (texts: readonly string[]): Range[] =>
  texts.map(rangeOf).filter((range) => range !== null);

export function overlaps([address, bits]: Range, others: readonly Range[]): boolean {
  return others.some(
    ([other, otherBits]) =>
      address.kind() === other.kind() && address.match(other, Math.min(bits, otherBits)),
  );
}

/** Such a client is usually a load balancer or a container gateway, with every user behind it. */
export const PRIVATE_RANGES = rangesOf([
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '::/64',
  'fc00::/7',
  'fe80::/10',
]);
