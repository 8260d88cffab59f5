/** Two nats-servers in a cluster and a leaf server behind the second, all in operator mode. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  LEAF_REVOCATIONS,
  accountOf,
  brokerTrustOf,
  createNkeySeed,
  credentialFile,
  issueCredential,
  publicNkey,
  type BrokerSeeds,
  type BrokerUser,
} from '@trustmonitor/bus';
import { renderTrust } from '@trustmonitor/servers';
import { testNatsBinary } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';

export async function startBrokerCluster(seeds: BrokerSeeds, leafUser: Omit<BrokerUser, 'nkey'>) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-cluster-'));
  const trust = renderTrust(await brokerTrustOf(seeds, 'test'));
  const start = (name: string, ...lines: string[]) =>
    startServer(join(folder, name), [...trust, ...lines]);
  const listen = 'listen: "127.0.0.1:-1", authorization { timeout: 60 }';
  const first = await start('first', `cluster { name: hub, ${listen} }`);
  const second = await start(
    'second',
    `cluster { name: hub, ${listen}, routes: ["nats://${await first.address('route')}"] }`,
    `leafnodes { ${listen} }`,
  );
  const hub = await second.address('leafnode');
  const remote = async (accountSeed: string, user: typeof leafUser): Promise<string> => {
    const [seed, account] = [createNkeySeed(), accountOf(accountSeed)];
    const credential = await issueCredential(accountSeed, { ...user, nkey: publicNkey(seed) });
    await writeFile(join(folder, account), credentialFile(credential, seed));
    return `{ url: "nats-leaf://${hub}", account: ${account}, credentials: "${join(folder, account)}" }`;
  };
  const remotes = [
    await remote(seeds.account, leafUser),
    await remote(seeds.system, { ...leafUser, ...LEAF_REVOCATIONS }),
  ];
  const leaf = await start('leaf', `leafnodes { reconnect: 1, remotes: [${remotes.join(', ')}] }`);
  const stop = async (): Promise<void> => {
    for (const server of [leaf, second, first]) await server.stop();
    await rm(folder, { recursive: true });
  };
  return { first, second, leaf, stop };
}

async function startServer(file: string, lines: readonly string[]) {
  const own = ['listen: "127.0.0.1:-1"', 'authorization { timeout: 60 }'];
  await writeFile(file, [...own, ...lines].join('\n'));
  const child = spawn(await testNatsBinary(), ['-c', file], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = once(child, 'exit');
  let log = '';
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (log += chunk));
  const logged = (pattern: RegExp) =>
    until(`${file} to log ${pattern}`, () => pattern.exec(log) ?? Promise.reject(new Error(log)));
  const address = async (kind: string) =>
    (await logged(new RegExp(`for ${kind} connections on (\\S+)\\n`)))[1]!;
  return {
    url: `nats://${await address('client')}`,
    address,
    async reload(): Promise<void> {
      child.kill('SIGHUP');
      await logged(/Reloaded server configuration/);
    },
    async stop(): Promise<void> {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
