/** Finds a request's client address behind trusted proxies. */
import { BlockList, isIP } from 'node:net';

export type ClientOf = (address: string | null, forwardedFor: string | null) => string | null;

/**
 * Picks the last untrusted address, since earlier `X-Forwarded-For` entries can be forged. Throws
 * if a proxy is not an address or network.
 */
export function clientReader(trustedProxies: readonly string[]): ClientOf {
  const trusted = new BlockList();
  for (const written of trustedProxies) {
    const [address = '', bits] = written.split('/');
    const family = familyOf(address);
    if (family === null) throw new Error(`${written} is not an address or network`);
    if (bits === undefined) trusted.addAddress(address, family);
    else trusted.addSubnet(address, Number(bits), family);
  }
  const isTrusted = (address: string): boolean => {
    const family = familyOf(address);
    return family !== null && trusted.check(address, family);
  };
  return (peer, forwardedFor) => {
    let client = peer === null ? null : bare(peer);
    if (client === null || forwardedFor === null || forwardedFor === '-') return client;
    const hops = forwardedFor.split(',').map((hop) => bare(hop.trim()));
    while (isTrusted(client) && hops.length > 0) client = hops.pop() ?? client;
    return client;
  };
}

const familyOf = (address: string): 'ipv4' | 'ipv6' | null => {
  const version = isIP(address);
  return version === 0 ? null : version === 4 ? 'ipv4' : 'ipv6';
};

/** Without a port: `192.0.2.7:54321`, `[2001:db8::1]:80`. */
function bare(text: string): string {
  const inside = /^\[(.+)\]/.exec(text)?.[1];
  if (inside !== undefined) return inside;
  const colon = text.indexOf(':');
  return colon > 0 && colon === text.lastIndexOf(':') ? text.slice(0, colon) : text;
}
