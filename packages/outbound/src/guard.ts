/** Which addresses a client may reach. */
import { BlockList, isIP } from 'node:net';

export interface Guard {
  /** Why `address`, which `host` resolves to, may not be reached; null if it may. */
  refusal(address: string, host: string): string | null | Promise<string | null>;
  /**
   * Whether a proxy is given host names, for networks in which only it can resolve them. Addresses in
   * URLs are still checked. Otherwise the proxy is given a checked address.
   */
  readonly trustsProxy?: boolean;
}

/** Where clouds hand out a machine's credentials. */
const METADATA = new BlockList();
for (const [address, bits] of [
  ['169.254.0.0', 16],
  ['100.100.100.200', 32], // Alibaba Cloud
  ['168.63.129.16', 32], // Azure
  ['192.0.0.192', 32], // Oracle Cloud
] as const) {
  METADATA.addSubnet(address, bits, 'ipv4');
  METADATA.addSubnet(`64:ff9b::${address}`, 96 + bits, 'ipv6'); // Through NAT64
}
METADATA.addSubnet('fe80::', 10, 'ipv6');
METADATA.addSubnet('fd00:ec2::', 32, 'ipv6'); // AWS
METADATA.addAddress('fd20:ce::254', 'ipv6'); // Google Cloud

/** Rootless Podman gives a container's host this link-local address, under these names. */
const CONTAINER_HOST = { address: '169.254.1.2', name: /^host\.(containers|docker)\.internal$/ };

/** Allows private networks, and refuses link-local and metadata addresses. */
export const NO_METADATA = {
  trustsProxy: true,
  refusal(address: string, host: string): string | null {
    if (address === CONTAINER_HOST.address && CONTAINER_HOST.name.test(host)) return null;
    const isMetadata = METADATA.check(
      address.replace(/%.*/, ''),
      isIP(address) === 6 ? 'ipv6' : 'ipv4',
    );
    return isMetadata ? `${address} is a link-local or metadata address` : null;
  },
} as const satisfies Guard;
