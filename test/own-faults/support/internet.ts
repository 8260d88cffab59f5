/**
 * An internet with both address families, and no link to the real one. So its addresses can be public ones, and the
 * program needs no setting to check them or to find its controls.
 *
 *     a region's machine --- its router, with Unbound --- backbone --- servers: nginx, and the root of all names
 */
import type { ChildProcess } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Namespaces, whyNoNamespaces } from '../../support/namespaces.ts';
import { ROOT_SERVER, configureNginx, configureResolver, configureRoot } from './servers.ts';

/** The server and its own agent run in the first. */
export const REGIONS = ['local', 'eu', 'us'] as const;
export type Region = (typeof REGIONS)[number];
type Host = Region | `to-${Region}` | 'backbone' | 'servers';

/** The network of all regions' machines. */
const MACHINES = '10.0.0.0/16';
export const SERVER = '10.0.0.2';
const TABLE_SIZE = 32;

export const whyNoSmallInternet = (): string | null =>
  whyNoNamespaces(['nginx', 'socat', 'unbound']);

export class SmallInternet extends Namespaces<Host> {
  readonly #resolvers = new Map<Region, ChildProcess>();
  /** What `heal` has to do. */
  readonly #repairs: (() => unknown)[] = [];

  build(): void {
    this.#addRouter('backbone');
    this.add('servers');
    this.link('backbone', 'servers', '10.2.0.', '2a00:2::');
    for (const network of ['1.0.0.0/8', '9.0.0.0/8', '11.0.0.0/8', '2600::/12', '2620::/16']) {
      const via = network.includes(':') ? '2a00:2::2' : '10.2.0.2';
      this.run('backbone', `ip route add ${network} via ${via}`);
      this.run('servers', `ip route add local ${network} dev lo`);
    }
    const nginx = this.write('nginx.conf', configureNginx(this.folder));
    this.start('servers', 'nginx', '-e', join(this.folder, 'nginx.log'), '-c', nginx);
    this.start('servers', 'unbound', '-d', '-c', this.write('root.conf', configureRoot()));
    for (const [i, region] of REGIONS.entries()) {
      const router = `to-${region}` as const;
      this.#addRouter(router);
      this.add(region);
      this.link('backbone', router, `10.1.${i}.`, `2a00:1:${i}::`);
      this.link(router, region, `10.0.${i}.`, `2a00:0:${i}::`);
      this.run('backbone', `ip route add 10.0.${i}.0/24 via 10.1.${i}.2`);
      this.run('backbone', `ip route add 2a00:0:${i}::/64 via 2a00:1:${i}::2`);
      const file = this.#writeResolver(region, '');
      this.#resolvers.set(region, this.start(router, 'unbound', '-d', '-c', file));
    }
  }

  /** The command prefix that runs a program on a region's machine. */
  on(region: Region): string[] {
    return this.wrapper(region, `10.0.${REGIONS.indexOf(region)}.1`);
  }

  /** A rule of every region's router for all that leaves it, except towards another region: agents keep their server. */
  filterLines(rule: string): void {
    for (const region of REGIONS) {
      for (const chain of ['forward', 'output']) {
        this.#filter(`to-${region}`, chain, `oifname wan ip daddr ${MACHINES} accept`);
        this.#filter(`to-${region}`, chain, `oifname wan ${rule}`);
      }
    }
  }

  /** A rule at the far end, which every region meets. */
  filterBackbone(rule: string): void {
    this.#filter('backbone', 'forward', rule);
  }

  /** Gives each router a small table of connections, and has a neighbour of the agent fill it. Open ones go on. */
  fillConnectionTables(): void {
    const hold = `for (let i = 0; i < ${2 * TABLE_SIZE}; i += 1)
      require('node:net').connect(80, '${ROOT_SERVER}').on('error', () => {})`;
    for (const region of REGIONS) {
      this.#filter(`to-${region}`, 'forward', `ct state new ct count over ${TABLE_SIZE} drop`);
      const neighbour = this.start(region, process.execPath, '-e', hold);
      this.#repairs.push(() => this.stop(neighbour));
    }
  }

  /** Adds to the configuration of every region's resolver, which also empties its cache. */
  configureResolvers(more: string): void {
    const reload = (text: string): void => {
      for (const [region, resolver] of this.#resolvers) {
        this.#writeResolver(region, text);
        resolver.kill('SIGHUP');
      }
    };
    reload(more);
    this.#repairs.push(() => reload(''));
  }

  /** Makes a site answer 503. */
  breakSite(host: string): void {
    const marker = this.write(`down.${host}`, '');
    this.#repairs.push(() => rmSync(marker));
  }

  async heal(): Promise<void> {
    for (const repair of this.#repairs.splice(0)) await repair();
  }

  #filter(router: Host, chain: string, rule: string): void {
    this.run(router, `nft add rule inet lab ${chain} ${rule}`);
    this.#repairs.push(() => this.run(router, `nft flush chain inet lab ${chain}`));
  }

  #writeResolver(region: Region, more: string): string {
    return this.write(`resolver-${region}.conf`, configureResolver(more));
  }

  #addRouter(router: Host): void {
    this.add(router);
    // These settings belong to the namespace.
    const settings = ['ipv4.ip_forward=1', 'ipv6.conf.all.forwarding=1', 'ipv4.icmp_ratelimit=0'];
    this.run(router, `sysctl -qw ${settings.map((one) => `net.${one}`).join(' ')}`);
    this.run(router, 'nft add table inet lab');
    for (const hook of ['forward', 'output'])
      this.run(router, `nft add chain inet lab ${hook} { type filter hook ${hook} priority 0 ; }`);
  }
}
