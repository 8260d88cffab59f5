/** Blocks clients in the kernel, in one nftables table. The kernel expires the bans. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Block, Blocker } from './protocol.ts';
import { run } from './run.ts';

const TABLE = 'inet trustmonitor';

/** A set for each prefix length: an interval set would refuse an address inside a banned network. */
const SETS = [
  { name: 'addresses4', bits: undefined, type: 'ipv4_addr', key: 'ip saddr' },
  { name: 'networks4', bits: '24', type: 'ipv4_addr', key: 'ip saddr & 255.255.255.0' },
  { name: 'addresses6', bits: '64', type: 'ipv6_addr', key: 'ip6 saddr & ffff:ffff:ffff:ffff::' },
  { name: 'networks6', bits: '48', type: 'ipv6_addr', key: 'ip6 saddr & ffff:ffff:ffff::' },
] as const;

/** Closes only these ports, so that no ban locks anyone out of SSH. Throws `config.invalid`. */
export async function openNftables(ports: readonly number[]): Promise<Blocker> {
  // One transaction. It always includes the rules, because a firewall reload deletes the table.
  const load = (lines: readonly string[]): Promise<void> =>
    // nft reads from pipes, but not from the socket that Node.js makes a child's input.
    run('sh', ['-c', 'cat | nft -f -'], `${[...rulesFor(ports), ...lines].join('\n')}\n`);
  try {
    await load([]);
  } catch (cause) {
    throw new TrustMonitorError('config.invalid', `cannot set up nftables: ${String(cause)}`, {
      where: '--nftables',
      hint: 'Install nftables, and give the helper the capability CAP_NET_ADMIN.',
      cause,
    });
  }
  const block: Blocker = (blocks) => load(elementsOf(blocks));
  return Object.assign(block, { method: 'nftables' });
}

function rulesFor(ports: readonly number[]): string[] {
  const toPorts = `meta l4proto { tcp, udp } th dport { ${ports.join(', ')} }`;
  return [
    `add table ${TABLE}`,
    `add counter ${TABLE} dropped`,
    // Before routing and NAT, so that it also covers ports published by containers.
    `add chain ${TABLE} bans { type filter hook prerouting priority -300; policy accept; }`,
    `flush chain ${TABLE} bans`,
    ...SETS.flatMap(({ name, type, key }) => [
      `add set ${TABLE} ${name} { type ${type}; flags timeout; }`,
      `add rule ${TABLE} bans ${key} @${name} ${toPorts} counter name dropped drop`,
    ]),
  ];
}

function elementsOf(blocks: readonly Block[]): string[] {
  return SETS.flatMap(({ name, bits }) => {
    const elements = blocks.flatMap(({ client, seconds }) => {
      const [address = '', prefix] = client.split('/');
      if (prefix !== bits) return [];
      return seconds === null ? address : `${address} timeout ${seconds}s`;
    });
    const flush = `flush set ${TABLE} ${name}`;
    return elements.length === 0
      ? [flush]
      : [flush, `add element ${TABLE} ${name} { ${elements.join(', ')} }`];
  });
}
