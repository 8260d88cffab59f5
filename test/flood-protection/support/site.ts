/**
 * A web site in three network namespaces that have no link to this machine:
 *
 *     clients (any address of 198.18.0.0/16) --- server: nginx, nftables --- container: Caddy, by DNAT
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { onTestFinished } from 'vitest';
import { TestProcess } from '../../support/process.ts';
import { CLI } from '../../support/program.ts';

export type Proxy = 'nginx' | 'caddy';

export interface Visit {
  readonly from: string;
  readonly path?: string;
  readonly count?: number;
  readonly everyMs?: number;
  readonly port?: number;
}

/** The first two share a /64, the first three a /48. */
export const IPV6_CLIENTS = [
  '2001:db8:1:1::1',
  '2001:db8:1:1::2',
  '2001:db8:1:2::1',
  '2001:db8:2::1',
];
/** nginx also answers here, where no ban applies. */
export const OTHER_PORT = 22;

const within = (namespace: string, script: string): string =>
  execFileSync('ip', ['netns', 'exec', namespace, 'sh', '-ec', script], { encoding: 'utf8' });

/** Call it inside a test; it cleans up after it. */
export async function startSite(proxy: Proxy, by: 'nftables' | 'deny-list') {
  const folder = mkdtempSync(join(tmpdir(), 'tm-site-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { clients, server, container } = layNetwork(basename(folder), proxy);
  const env = { PATH: process.env['PATH'] ?? '', HOME: folder };
  const start = (namespace: string, ...command: string[]): ChildProcess => {
    const child = spawn('ip', ['netns', 'exec', namespace, ...command], {
      env,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const ended = once(child, 'exit');
    onTestFinished(async () => {
      child.kill('SIGTERM');
      await ended;
    });
    return child;
  };

  const [config, socket, deny] = [
    join(folder, 'config'),
    join(folder, 'sock'),
    join(folder, 'deny'),
  ];
  writeFileSync(config, CONFIGS[proxy](folder, by === 'deny-list'));
  writeFileSync(join(folder, 'index.html'), 'ok');
  const nginx = ['nginx', '-c', config, '-e', join(folder, 'error.log')];
  const caddy = (verb: string) => ['caddy', verb, '--config', config, '--adapter', 'caddyfile'];
  const home = proxy === 'nginx' ? server : container;
  const reload = (proxy === 'nginx' ? [...nginx, '-s', 'reload'] : caddy('reload')).join(' ');
  const how =
    by === 'nftables'
      ? ['--nftables']
      : ['--deny-list', deny, '--format', proxy, '--reload', reload];
  // With nftables the helper has the one capability that its unit gives it.
  const wrapper =
    by === 'nftables' ? [server, 'setpriv', '--bounding-set', '-all,+net_admin'] : [home];
  const helper = new TestProcess(
    'helper',
    CLI,
    env,
    ['bans', 'helper', '--socket', socket, ...how],
    ['ip', 'netns', 'exec', ...wrapper],
  );
  onTestFinished(async () => {
    await helper.end('SIGTERM');
  });
  await until('the helper', () => helper.log.includes('Listening') || !helper.isRunning || null);
  if (!helper.isRunning) throw new Error(helper.log);
  start(home, ...(proxy === 'nginx' ? nginx : caddy('run')));

  const visitors = start(clients, process.execPath, join(import.meta.dirname, 'visitors.mjs'));
  const visit = async (visits: readonly Visit[]): Promise<number[]> => {
    visitors.send(
      visits.map((one) => ({
        host: one.from.includes(':') ? 'fd00::1' : '10.0.0.1',
        port: 80,
        ...one,
      })),
    );
    return ((await once(visitors, 'message')) as [number[]])[0];
  };
  await until(proxy, async () => (await visit([{ from: '198.18.0.1' }]))[0] === 200 || null);
  const nft = (command: string): string => within(server, `nft ${command}`);
  return {
    folder,
    socket,
    helper,
    visit,
    nft,
    log: join(folder, 'access.log'),
    statuses: (...addresses: string[]) => visit(addresses.map((from) => ({ from }))),
    dropped: () => Number(/packets (\d+)/.exec(nft('list counter inet trustmonitor dropped'))?.[1]),
  };
}

function layNetwork(name: string, proxy: Proxy) {
  const [clients, server, container] = [`${name}-c`, `${name}-s`, `${name}-k`];
  for (const namespace of [clients, server, container]) {
    execFileSync('ip', ['netns', 'add', namespace]);
    onTestFinished(() => void execFileSync('ip', ['netns', 'del', namespace]));
    within(namespace, 'ip link set lo up; sysctl -qw net.ipv6.conf.default.accept_dad=0');
  }
  within(
    server,
    `ip link add outer type veth peer name eth0 netns ${clients}
     ip link add inner type veth peer name eth0 netns ${container}
     ip addr add 10.0.0.1/24 dev outer; ip addr add fd00::1/64 dev outer; ip link set outer up
     ip addr add 10.0.1.1/24 dev inner; ip link set inner up
     ip route add default via 10.0.0.2; ip -6 route add default via fd00::2
     sysctl -qw net.ipv4.ip_forward=1`,
  );
  within(
    clients,
    `ip addr add 10.0.0.2/24 dev eth0; ip addr add fd00::2/64 dev eth0; ip link set eth0 up
     ip route add local 198.18.0.0/16 dev lo
     for address in ${IPV6_CLIENTS.join(' ')}; do ip addr add $address dev lo; done`,
  );
  within(
    container,
    'ip addr add 10.0.1.2/24 dev eth0; ip link set eth0 up; ip route add default via 10.0.1.1',
  );
  if (proxy === 'caddy') {
    within(
      server,
      `nft add table ip published
       nft 'add chain ip published ports { type nat hook prerouting priority -100; }'
       nft add rule ip published ports tcp dport 80 dnat to 10.0.1.2:8080`,
    );
  }
  return { clients, server, container };
}

const CONFIGS: Record<Proxy, (folder: string, hasDenyList: boolean) => string> = {
  nginx: (folder, hasDenyList) => `
    user root; pid ${folder}/nginx.pid; daemon off;
    events {}
    http {
      ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${folder}/${name};`).join(' ')}
      access_log ${folder}/access.log;
      ${hasDenyList ? `include ${folder}/deny;` : ''}
      server {
        listen 80; listen [::]:80; listen ${OTHER_PORT};
        root ${folder};
        location /login { return 401; }
      }
    }`,
  caddy: (folder, hasDenyList) => `{
      auto_https off
      order error first
    }
    :8080 {
      log {
        output file ${folder}/access.log
      }
      ${hasDenyList ? `import ${folder}/deny` : ''}
      handle /login {
        respond 401
      }
      handle {
        respond ok
      }
    }`,
};
