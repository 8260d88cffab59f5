/** Finds a request's client address behind trusted proxies. */
import { BlockList, isIP } from 'node:net';

/** How a request reached the server. */
export interface Route {
  readonly client: string | null;
  /** Whether the peer is a trusted proxy. */
  readonly isFromProxy: boolean;
  /** Whether that proxy named the client. No packet then has the client's address. */
  readonly isForwarded: boolean;
  /** The address for which the client claims to forward. */
  readonly speaksFor: string | null;
}

/**
 * Picks the last untrusted address, since earlier `X-Forwarded-For` entries can be forged. Throws
 * if a proxy is not an address or network.
 */
export function routeReader(
  trustedProxies: readonly string[],
): (peer: string | null, forwardedFor: string | null) => Route {
  const trusted = new BlockList();
  for (const written of trustedProxies) {
    const [address = '', bits] = written.split('/');
    const family = familyOf(address);
    if (family === null) throw new Error(`${written} is not an address or network`);
    if (bits === undefined) trusted.addAddress(address, family);
    else trusted.addSubnet(address, Number(bits), family);
  }
  const isTrusted = (address: string): boolean => {
    const family = trustedProxies.length === 0 ? null : familyOf(address);
    return family !== null && trusted.check(address, family);
  };
  return (written, forwardedFor) => {
    const peer = written === null ? null : bare(written);
    const isFromProxy = peer !== null && isTrusted(peer);
    if (peer === null || forwardedFor === null || forwardedFor === '-' || forwardedFor === '') {
      return { client: peer, isFromProxy, isForwarded: false, speaksFor: null };
    }
    const hops = forwardedFor.split(',').map((hop) => bare(hop.trim()));
    let client = isFromProxy ? (hops.pop() ?? peer) : peer;
    while (isFromProxy && hops.length > 0 && isTrusted(client)) client = hops.pop() ?? client;
    // A server that takes its peer from the header logs the client twice.
    const next = hops.findLast((hop) => hop !== client);
    const speaksFor = next !== undefined && isIP(next) !== 0 ? next : null;
    return { client, isFromProxy, isForwarded: client !== peer, speaksFor };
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
