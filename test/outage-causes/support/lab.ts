/**
 * A small Internet of network namespaces, with no link to this machine's network:
 *
 *     a region's agent --- its ISP --- backbone --- servers (all of 10.128.0.0/16)
 *
 * Unix sockets are the only way in and out.
 */
import { Namespaces, whyNoNamespaces } from '../../support/namespaces.ts';

export const REGIONS = ['ap-south', 'eu-west', 'us-east'] as const;
export type Region = (typeof REGIONS)[number];
export type Router = 'backbone' | `isp-${Region}`;
type Host = Router | Region | 'servers';

export const SERVERS = '10.128.0.0/16';
export const BACKBONE = '10.2.0.1';
export const ispOf = (region: Region): string => `10.0.${REGIONS.indexOf(region)}.1`;
export const agentOf = (region: Region): string => `10.0.${REGIONS.indexOf(region)}.2`;

const PROGRAMS = ['ldns-signzone', 'mtr', 'nginx', 'nsd', 'socat', 'unbound'];

/** Null where the lab can be built. */
export const whyNoLab = (): string | null => whyNoNamespaces(PROGRAMS);

export class Lab extends Namespaces<Host> {
  build(): void {
    this.#addRouter('backbone');
    this.add('servers');
    this.link('backbone', 'servers', '10.2.0.');
    this.run('backbone', `ip route add ${SERVERS} via 10.2.0.2`);
    this.run('servers', `ip route add local ${SERVERS} dev lo`);
    for (const [i, region] of REGIONS.entries()) {
      this.#addRouter(`isp-${region}`);
      this.add(region);
      this.link('backbone', `isp-${region}`, `10.1.${i}.`);
      this.link(`isp-${region}`, region, `10.0.${i}.`);
      this.run('backbone', `ip route add 10.0.${i}.0/24 via 10.1.${i}.2 src ${BACKBONE}`);
    }
  }

  /** A firewall rule for packets to an address or network: `drop`, `tcp dport 443 reject`. */
  filter(router: Router, destination: string, rule = 'drop'): void {
    this.run(router, `nft add rule ip lab forward ip daddr ${destination} ${rule}`);
  }

  /** Makes a server on this machine's loopback reachable from the regions. Returns its URL there. */
  admit(url: string): string {
    const inside = new URL(url);
    this.forward('servers', inside.port, null, inside.host);
    inside.hostname = '10.128.0.1';
    return inside.href;
  }

  #addRouter(router: Router): void {
    this.add(router);
    this.run(router, 'sysctl -qw net.ipv4.ip_forward=1 net.ipv4.icmp_ratelimit=0');
    this.run(router, 'nft add table ip lab');
    this.run(router, 'nft add chain ip lab forward { type filter hook forward priority 0 ; }');
  }
}
