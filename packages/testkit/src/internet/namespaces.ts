/** Lays each region's namespaces and links. Addresses are those reserved for network tests (RFC 2544, RFC 5180). */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../until.ts';

/** The services that agents connect to, each at a separate address. */
const OUTSIDE = ['broker', 'target', 'canary', 'names'] as const;
export type Outside = (typeof OUTSIDE)[number];

export interface Net {
  /** In every address, and used by no other run. */
  readonly id: number;
  readonly hasIpv6: boolean;
  readonly folder: string;
  readonly undo: (() => unknown)[];
}

/** A region's two namespaces. */
export interface Place {
  readonly agent: string;
  readonly router: string;
  readonly address: string;
  /** The router's addresses towards the agent, and towards this machine. */
  readonly gateways: { readonly inner: string; readonly outer: string };
}

/** Why this machine cannot run the simulated network, or null if it can. */
export function whyNoInternet(): string | null {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'it needs Linux and root';
  for (const [tool, debian] of [
    ['ip', 'iproute2'],
    ['nft', 'nftables'],
  ] as const) {
    if (spawnSync(tool, ['--version']).error !== undefined) {
      return `there is no ${tool} here (Debian: ${debian})`;
    }
  }
  const name = `tm-try-${process.pid}`;
  if (spawnSync('ip', ['netns', 'add', name]).status !== 0) {
    return 'this kernel, or container, makes no network namespaces';
  }
  const { status } = spawnSync('ip', ['netns', 'exec', name, 'nft', 'add', 'table', 'inet', 'tm']);
  spawnSync('ip', ['netns', 'del', name]);
  return status === 0 ? null : 'this kernel filters no packets (nf_tables)';
}

/** The same for a network with delays and IPv6. */
export function whyNoWideInternet(): string | null {
  if (['vde_switch', 'wirefilter'].some((tool) => spawnSync(tool, ['--help']).error !== undefined))
    return 'it needs vde_switch and wirefilter (Debian: vde-switch, vde-wirefilter)';
  if (!existsSync('/dev/net/tun')) return 'this kernel, or container, makes no tap devices';
  return (
    whyNoInternet() ?? (run('ip addr show lo').includes('inet6') ? null : 'IPv6 is turned off')
  );
}

export const addressOf = (id: number, outside: Outside): string =>
  `198.19.${id}.${OUTSIDE.indexOf(outside) + 1}`;

/** Every IPv4 address has a twin: 198.19.7.2 is 2001:2:0:1307::2. */
export function asIpv6(address: string): string {
  const [, second = 0, third = 0, last = 0] = address.split('.').map(Number);
  return `2001:2:0:${(second * 256 + third).toString(16)}::${last.toString(16)}`;
}

const IPV4 = { host: (address: string) => address, more: 0, flags: '' };
const IPV6 = { host: asIpv6, more: 96, flags: ' nodad' };

export function takeNet(wanted: Omit<Net, 'id'>): Net {
  const take = (address: string): void => {
    run(`ip addr add ${address} dev lo`);
    wanted.undo.push(() => run(`ip addr del ${address} dev lo`));
  };
  for (let i = 0; i < 250; i += 1) {
    const id = 1 + ((process.pid + i) % 250);
    const all = OUTSIDE.map((outside) => addressOf(id, outside));
    try {
      take(`${addressOf(id, 'broker')}/32`);
    } catch {
      continue;
    }
    for (const address of all.slice(1)) take(`${address}/32`);
    if (wanted.hasIpv6) for (const address of all) take(`${asIpv6(address)}/128`);
    return { ...wanted, id };
  }
  throw new Error('all addresses of 198.19.0.0/16 are taken: end other runs of this test');
}

/** The router knows the way only to the test's own services, so no packet can leave the machine. */
export async function layWay(net: Net, i: number, roundTripMs: number): Promise<Place> {
  const name = `tm-${net.id}-${i}`;
  const ipv4At = (offset: number): string => `198.18.${net.id}.${i * 8 + offset}`;
  const [agent, router] = [`${name}-a`, `${name}-r`];
  for (const namespace of [agent, router]) {
    run(`ip netns add ${namespace}`);
    // Deleting a namespace also deletes its links.
    net.undo.push(() => run(`ip netns del ${namespace}`));
    within(namespace, 'ip link set lo up');
  }
  run(`ip link add home netns ${agent} type veth peer name inner netns ${router}`);
  run(`ip link add ${name} up type veth peer name outer netns ${router}`);
  within(agent, 'ip link set home up');
  for (const link of ['inner', 'outer']) within(router, `ip link set ${link} up`);
  const uplink = roundTripMs === 0 ? 'outer' : await delay(net, router, roundTripMs);
  for (const { host, more, flags } of net.hasIpv6 ? [IPV4, IPV6] : [IPV4]) {
    const at = (offset: number): string => host(ipv4At(offset));
    const bits = 30 + more;
    within(agent, `ip addr add ${at(2)}/${bits} dev home${flags}`);
    within(router, `ip addr add ${at(1)}/${bits} dev inner${flags}`);
    within(router, `ip addr add ${at(6)}/${bits} dev ${uplink}${flags}`);
    run(`ip addr add ${at(5)}/${bits} dev ${name}${flags}`);
    within(agent, `ip route add default via ${at(1)}`);
    within(router, `ip route add ${host(`198.19.${net.id}.0`)}/${24 + more} via ${at(5)}`);
    run(`ip route add ${at(0)}/${bits} via ${at(6)}`);
  }
  within(router, 'sysctl -qw net.ipv4.ip_forward=1');
  if (net.hasIpv6) within(router, 'sysctl -qw net.ipv6.conf.all.forwarding=1');
  within(router, 'nft add table inet tm');
  within(router, 'nft add chain inet tm forward { type filter hook forward priority 0 ; }');
  return { agent, router, address: ipv4At(2), gateways: { inner: ipv4At(1), outer: ipv4At(6) } };
}

/** Replaces the IPv4 address of the agent's namespace by the `nth` spare one. Its routes end with the links. */
export function moveAddress(net: Net, place: Place, nth: number): Place {
  const { agent, router, gateways } = place;
  const address = `198.18.${net.id}.${254 - nth}`;
  within(router, `ip route add ${address}/32 dev inner`);
  run(`ip route add ${address}/32 via ${gateways.outer}`);
  within(agent, 'ip -4 addr flush dev home');
  within(agent, `ip addr add ${address}/32 dev home`);
  within(agent, `ip route replace default via ${gateways.inner} dev home onlink`);
  return { ...place, address };
}

/** Puts `wirefilter` between the router and its link, because not every kernel has netem. Returns the new uplink. */
async function delay({ folder, undo }: Net, router: string, roundTripMs: number): Promise<string> {
  within(router, 'ip link add wire up type bridge');
  for (const tap of ['far', 'near']) {
    within(router, `ip tuntap add ${tap} mode tap`);
    within(router, `ip link set ${tap} up`);
  }
  for (const link of ['outer', 'far']) within(router, `ip link set ${link} master wire`);
  const start = (...command: string[]): void => {
    // Both end with their standard input, so they cannot outlive the test.
    const child = spawn('ip', ['netns', 'exec', router, ...command], {
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    undo.push(() => child.kill('SIGKILL'));
  };
  const sockets = join(folder, router);
  start('vde_switch', '--hub', '--tap', 'far', '--sock', sockets);
  await until('vde_switch to start', () => existsSync(join(sockets, 'ctl')) && isUp(router, 'far'));
  start('wirefilter', '-v', `${sockets}:tap://near`, '-d', String(roundTripMs / 2));
  await until('wirefilter to start', () => isUp(router, 'near'));
  return 'near';
}

const isUp = (namespace: string, link: string): boolean =>
  within(namespace, `ip link show ${link}`).includes('LOWER_UP');

export const within = (namespace: string, command: string): string =>
  run(`ip netns exec ${namespace} ${command}`);

function run(command: string): string {
  const [program = '', ...args] = command.split(' ');
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command}: ${stderr.trim()}`);
  return stdout;
}
