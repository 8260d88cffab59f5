/**
 * A small Internet of network namespaces, with no link to this machine's network:
 *
 *     a region's agent --- its ISP --- backbone --- servers (all of 10.128.0.0/16)
 *
 * Unix sockets are the only way in and out.
 */
import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { whyNoInternet } from '@trustmonitor/testkit/internet';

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
export function whyNoLab(): string | null {
  const missing = PROGRAMS.filter((name) => spawnSync('which', [name]).status !== 0);
  return missing.length > 0 ? `it needs ${missing.join(', ')}` : whyNoInternet();
}

export class Lab {
  readonly folder = mkdtempSync(join(tmpdir(), 'tm-lab-'));
  readonly #namespaces: string[] = [];
  readonly #daemons = new Set<ChildProcess>();

  build(): void {
    this.#addRouter('backbone');
    this.#add('servers');
    this.#link('backbone', 'servers', '10.2.0');
    this.run('backbone', `ip route add ${SERVERS} via 10.2.0.2`);
    this.run('servers', `ip route add local ${SERVERS} dev lo`);
    for (const [i, region] of REGIONS.entries()) {
      this.#addRouter(`isp-${region}`);
      this.#add(region);
      this.#link('backbone', `isp-${region}`, `10.1.${i}`);
      this.#link(`isp-${region}`, region, `10.0.${i}`);
      this.run('backbone', `ip route add 10.0.${i}.0/24 via 10.1.${i}.2 src ${BACKBONE}`);
    }
  }

  /** A firewall rule for packets to an address or network: `drop`, `tcp dport 443 reject`. */
  filter(router: Router, destination: string, rule = 'drop'): void {
    this.run(router, `nft add rule ip lab forward ip daddr ${destination} ${rule}`);
  }

  /** The command that runs a region's agent, by default with the region's own resolver. */
  wrapper(region: Region, nameServer = '127.0.0.1'): string[] {
    const file = this.write(`resolv-${region}.conf`, `nameserver ${nameServer}\n`);
    const script = 'mount --bind "$0" /etc/resolv.conf && exec "$@"';
    return ['ip', ...within(region), 'sh', '-c', script, file];
  }

  /** Makes a server on this machine's loopback reachable from the regions. Returns its URL there. */
  admit(url: string): string {
    const inside = new URL(url);
    const socket = join(this.folder, `${inside.port}.sock`);
    this.start(null, 'socat', `UNIX-LISTEN:${socket},fork`, `TCP:${inside.host},nodelay`);
    this.start('servers', 'socat', `TCP-LISTEN:${inside.port},fork,nodelay`, `UNIX:${socket}`);
    inside.hostname = '10.128.0.1';
    return inside.href;
  }

  /** Atomically, as daemons may be reading it. Returns the path. */
  write(name: string, text: string): string {
    const path = join(this.folder, name);
    writeFileSync(`${path}.new`, text);
    renameSync(`${path}.new`, path);
    return path;
  }

  run(host: Host, command: string): string {
    const args = [...within(host), ...command.split(' ')];
    return execFileSync('ip', args, { cwd: this.folder, encoding: 'utf8' }).trim();
  }

  /** A daemon that stays in the foreground; outside of the lab where `host` is null. */
  start(host: Host | null, ...command: string[]): ChildProcess {
    const [program = '', ...args] = host === null ? command : ['ip', ...within(host), ...command];
    const daemon = spawn(program, args, {
      cwd: this.folder,
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    this.#daemons.add(daemon);
    return daemon.once('exit', () => this.#daemons.delete(daemon));
  }

  async stop(daemon: ChildProcess): Promise<void> {
    if (!this.#daemons.has(daemon)) return;
    daemon.kill();
    await once(daemon, 'exit');
  }

  async close(): Promise<void> {
    await Promise.all([...this.#daemons].map((daemon) => this.stop(daemon)));
    for (const name of this.#namespaces) execFileSync('ip', ['netns', 'del', name]);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  #add(host: Host): void {
    execFileSync('ip', ['netns', 'add', namespaceOf(host)]);
    this.#namespaces.push(namespaceOf(host));
    this.run(host, 'ip link set lo up');
  }

  #addRouter(router: Router): void {
    this.#add(router);
    this.run(router, 'sysctl -qw net.ipv4.ip_forward=1 net.ipv4.icmp_ratelimit=0');
    this.run(router, 'nft add table ip lab');
    this.run(router, 'nft add chain ip lab forward { type filter hook forward priority 0 ; }');
  }

  #link(gateway: Router, host: Host, prefix: string): void {
    this.run(gateway, `ip link add ${host} type veth peer name wan netns ${namespaceOf(host)}`);
    this.run(gateway, `ip addr add ${prefix}.1/24 dev ${host}`);
    this.run(gateway, `ip link set ${host} up`);
    this.run(host, `ip addr add ${prefix}.2/24 dev wan`);
    this.run(host, 'ip link set wan up');
    this.run(host, `ip route add default via ${prefix}.1`);
  }
}

const namespaceOf = (host: Host): string => `tm-lab-${process.pid}-${host}`;
const within = (host: Host): string[] => ['netns', 'exec', namespaceOf(host)];
