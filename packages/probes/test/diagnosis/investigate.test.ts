/** Investigations after a vote: DNS against loopback servers, and paths in a network namespace. */
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Answer } from 'dns-packet';
import { because } from '@trustmonitor/testkit';
import { afterEach, expect, test, vi } from 'vitest';
import { createGuard } from '../../src/index.ts';
import { compareNames } from '../../src/diagnosis/names.ts';
import { tracePath } from '../../src/diagnosis/path.ts';
import { startDnsServer, type Reply } from '../support/dns-server.ts';
import { using } from '../support/probing.ts';

const NAME = 'www.shop.example';
const ns = (data: string, name = 'shop.example'): Answer => ({ type: 'NS', name, ttl: 1, data });
const a = (data: string, name = NAME): Answer => ({ type: 'A', name, ttl: 1, data });

interface Zone {
  /** The NS replies of the parent and of the zone itself. */
  readonly parent?: Reply;
  readonly own?: Reply | null;
  readonly address?: Reply | null;
  /** The resolver's reply without DNSSEC validation. */
  readonly unchecked?: Reply;
  /** Where the name servers are. */
  readonly servers?: string;
}

async function namesOf(zone: Zone, name = NAME) {
  const { parent = { answers: [ns('ns1.shop.example')] }, own = parent, unchecked } = zone;
  const { address = { answers: [a('203.0.113.8')] }, servers = '127.0.0.1' } = zone;
  let delegations = 0;
  const server = await using(
    startDnsServer((question, _transport, packet) => {
      if (question.name === 'example') return { answers: [ns('a.nic.example', 'example')] };
      if (question.type === 'NS') return delegations++ === 0 ? parent : own;
      if (question.name !== NAME) {
        const isParent = question.name === 'a.nic.example';
        return {
          answers: [a(isParent ? '127.0.0.1' : servers, question.name)],
        };
      }
      return packet.flag_cd ? (unchecked ?? null) : address;
    }),
  );
  const finding = await compareNames(name, {
    guard: createGuard({ allow: ['127.0.0.1'] }),
    signal: AbortSignal.timeout(120_000),
    resolver: { servers: [server.address], authorityPort: Number(server.address.split(':')[1]) },
    resolved: ['203.0.113.8'],
    isRefused: unchecked !== undefined,
  });
  return { values: finding?.values ?? null, questions: server.questions.map((one) => one.name) };
}

const NXDOMAIN = { rcode: 3 };

test.each<[what: string, zone: Zone, found: object]>([
  ['an existing name', {}, { authority: ['203.0.113.8'], parent_ns: ['ns1.shop.example'] }],
  [
    'a name that was deleted',
    { address: NXDOMAIN },
    { zone: ['shop.example'], authority: ['NXDOMAIN'] },
  ],
  ['an expired domain', { parent: NXDOMAIN }, { zone: ['example'], authority: ['NXDOMAIN'] }],
  ['servers that are silent', { address: null, own: null }, { authority: ['no answer'] }],
  [
    'a mismatched delegation',
    { own: { answers: [ns('NS.old.example')] } },
    { zone_ns: ['ns.old.example'] },
  ],
  [
    'invalid DNSSEC signatures',
    { unchecked: { answers: [a('203.0.113.8')] } },
    { unchecked: ['203.0.113.8'] },
  ],
  // They are not queried, so they are not reported as silent.
  ['servers that the guard blocks', { servers: '127.0.0.2' }, { authority: [], servers: [] }],
])('%s', async (_what, zone, found) => {
  // Each query has a second, which a starved machine can miss.
  await expect.poll(async () => (await namesOf(zone)).values).toMatchObject(found);
});

test('private names and addresses are not queried', async () => {
  for (const name of ['db', 'db.internal', '203.0.113.8', 'localhost']) {
    expect(await namesOf({}, name)).toEqual({ values: null, questions: [] });
  }
});

const has = (program: string): boolean => spawnSync('which', [program]).status === 0;
const SCRIPT = fileURLToPath(new URL('../support/namespace.sh', import.meta.url));
afterEach(() => vi.unstubAllEnvs());

/** A test is skipped where its program is not installed; nothing leaves the namespace that it runs in. */
for (const program of ['traceroute', 'mtr']) {
  test.skipIf(because(`unshare or ${program} is not installed`, !has('unshare') || !has(program)))(
    `the path by ${program}`,
    { tags: 'scenario' },
    async () => {
      const folder = await mkdtemp(join(tmpdir(), 'tm-path-'));
      const real = spawnSync('which', [program], { encoding: 'utf8' }).stdout.trim();
      for (const name of ['traceroute', 'mtr']) {
        const run = `PATH=${process.env['PATH']} exec unshare -rmn sh ${SCRIPT} ${real} "$@"`;
        await writeFile(join(folder, name), `#!/bin/sh\n${name === program ? run : 'exit 1'}\n`);
        await chmod(join(folder, name), 0o755);
      }
      vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
      const trace = async (address: string) =>
        (await tracePath({ address, port: 443 }, AbortSignal.timeout(120_000)))?.values;
      const [there, gone] = await Promise.all([trace('10.9.1.2'), trace('10.9.1.9')]);
      await rm(folder, { recursive: true });
      expect(there).toMatchObject({ reached: ['yes'], hops: ['1 10.9.0.1', '2 10.9.1.2'] });
      expect(gone).toMatchObject({ reached: ['no'], last: ['10.9.0.1'] });
    },
  );
}
