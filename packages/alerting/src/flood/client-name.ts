/** Groups IP addresses into clients and networks. */

/**
 * The client that a valid IP address belongs to. For IPv6 it is the /64, since a client has all of it
 * (RFC 6177); an IPv4 address inside an IPv6 one (RFC 4291, RFC 6052) is that address.
 */
export function clientName(address: string): string {
  if (!address.includes(':')) return address;
  const groups = groupsOf(address);
  const prefix = groups.slice(0, 6).map((group) => group.toString(16));
  if (!IPV4_PREFIXES.has(prefix.join(':'))) return `${prefix.slice(0, 4).join(':')}::/64`;
  return groups
    .slice(6)
    .flatMap((group) => [group >> 8, group & 0xff])
    .join('.');
}

/** The /24 or /48 of a client's name. */
export function networkName(client: string): string {
  return client.includes(':')
    ? `${client.split(':', 3).join(':')}::/48`
    : `${client.slice(0, client.lastIndexOf('.'))}.0/24`;
}

const IPV4_PREFIXES: ReadonlySet<string> = new Set(['0:0:0:0:0:ffff', '64:ff9b:0:0:0:0']);

/** The eight numbers of an IPv6 address. */
function groupsOf(address: string): number[] {
  const [head = [], tail = []] = address
    .replace(/%.*$/, '')
    .replace(/(\d+)\.(\d+)\.(\d+)\.(\d+)$/, (_dotted, ...bytes: string[]) => {
      const [a = 0, b = 0, c = 0, d = 0] = bytes.slice(0, 4).map(Number);
      return [a * 256 + b, c * 256 + d].map((group) => group.toString(16)).join(':');
    })
    .split('::')
    .map((part) => (part === '' ? [] : part.split(':')));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => '0');
  return [...head, ...zeros, ...tail].map((group) => Number.parseInt(group, 16));
}
