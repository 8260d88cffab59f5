/** Network namespaces with no link to this machine's network, and the daemons in them. Unix sockets are the only way in and out. */
import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { whyNoInternet } from '@trustmonitor/testkit/internet';

/** Null where namespaces can be made, and these programs run in them. */
export function whyNoNamespaces(programs: readonly string[]): string | null {
  const missing = programs.filter((name) => spawnSync('which', [name]).status !== 0);
  return missing.length > 0 ? `it needs ${missing.join(', ')}` : whyNoInternet();
}

export class Namespaces<Host extends string> {
  readonly folder = mkdtempSync(join(tmpdir(), 'tm-lab-'));
  readonly #hosts: Host[] = [];
  readonly #daemons = new Set<ChildProcess>();
  /** Also at exit, because namespaces would outlive an interrupted test. */
  readonly #remove = (): void => {
    process.off('exit', this.#remove);
    for (const daemon of this.#daemons) daemon.kill();
    for (const host of this.#hosts) execFileSync('ip', ['netns', 'del', namespaceOf(host)]);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  };

  constructor() {
    process.once('exit', this.#remove);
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

  /** A daemon that stays in the foreground; outside of the namespaces where `host` is null. */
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

  /** The command prefix that runs a program on a host, with this name server. */
  wrapper(host: Host, nameServer = '127.0.0.1'): string[] {
    const file = this.write(`resolv-${host}.conf`, `nameserver ${nameServer}\n`);
    const script = 'mount --bind "$0" /etc/resolv.conf && exec "$@"';
    return ['ip', ...within(host), 'sh', '-c', script, file];
  }

  /** Forwards a port of one host to a server on another. Null is this machine. */
  forward(from: Host | null, port: number | string, to: Host | null, server: string): void {
    const socket = join(this.folder, `${from}-${port}.sock`);
    const listen = `TCP-LISTEN:${port},fork,nodelay${from === null ? ',bind=127.0.0.1' : ''}`;
    this.start(
      to,
      'socat',
      '-lf',
      '/dev/null',
      `UNIX-LISTEN:${socket},fork`,
      `TCP:${server},nodelay`,
    );
    this.start(from, 'socat', '-lf', '/dev/null', listen, `UNIX:${socket}`);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#daemons].map((daemon) => this.stop(daemon)));
    this.#remove();
  }

  protected add(host: Host): void {
    execFileSync('ip', ['netns', 'add', namespaceOf(host)]);
    this.#hosts.push(host);
    this.run(host, 'ip link set lo up');
  }

  /** The gateway's end is named after the host, and has the address 1 of each prefix. The host's is `wan`, and has 2. */
  protected link(gateway: Host, host: Host, ...prefixes: readonly string[]): void {
    this.run(gateway, `ip link add ${host} type veth peer name wan netns ${namespaceOf(host)}`);
    this.run(gateway, `ip link set ${host} up`);
    this.run(host, 'ip link set wan up');
    for (const prefix of prefixes) {
      const [length, flags] = prefix.includes(':') ? [64, ' nodad'] : [24, ''];
      this.run(gateway, `ip addr add ${prefix}1/${length} dev ${host}${flags}`);
      this.run(host, `ip addr add ${prefix}2/${length} dev wan${flags}`);
      this.run(host, `ip route add default via ${prefix}1`);
    }
  }
}

const namespaceOf = (host: string): string => `tm-lab-${process.pid}-${host}`;
const within = (host: string): string[] => ['netns', 'exec', namespaceOf(host)];
