/** Revoked agents lose the broker, and credentials that expire are watched: with real nats-servers. */
import {
  Revoker,
  connectBus,
  createBrokerSeeds,
  issueCredential,
  signWithNkey,
  type Bus,
} from '@trustmonitor/bus';
import { encodeBase64, joinMessage, signJoin, signerFromSeed } from '@trustmonitor/evidence';
import {
  agentPermissions,
  leafPermissions,
  type JoinTokenResource,
  type SystemResource,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { BrokerConnections } from '../../../src/fleet/broker/connections.ts';
import { joinTokenHash } from '../../../src/fleet/enrolment/token.ts';
import { startBrokerCluster } from '../../support/broker-cluster.ts';
import { THREE, testNetwork } from '../../support/network.ts';

const DAY_MS = 86_400_000;
const seeds = createBrokerSeeds();
const leafExpiresAtMs = Math.floor(Date.now() / 1_000) * 1_000 + 20 * DAY_MS;
const brokers = await startBrokerCluster(seeds, {
  name: 'leaf-eu',
  ...leafPermissions('eu', ['behind']),
  expiresAtMs: leafExpiresAtMs,
});
const buses: Bus[] = [];
afterAll(async () => {
  await Promise.all(buses.map((bus) => bus.close()));
  await brokers.stop();
});
const network = await testNetwork([
  ...THREE,
  ...['old', 'new', 'behind'].map((agent) => ({
    agent,
    region: 'eu',
    group: 'group-eu',
    enrolled: false,
  })),
]);
const settings = {
  natsUrl: brokers.first.url,
  natsAdvertise: brokers.first.url,
  natsAccountSeed: seeds.account,
  publicUrl: 'http://127.0.0.1',
};
await network.start({ ...settings, natsRevocationSeeds: seeds });
beforeEach(() => network.showLogsOnFailure());

async function join(machine: string, agent = machine): Promise<void> {
  const { keys } = network.agent(machine);
  const invited = await network.api.call<JoinTokenResource>('POST', '/v1/join-tokens', {
    body: { region: 'eu', agent },
  });
  const { token } = invited.body;
  const envelope = signJoin(
    { token: joinTokenHash(token), agent, nkey: keys.nkey },
    { vote: keys.signer, witness: signerFromSeed(Buffer.from(machine.padEnd(32, '.'))) },
  );
  const nkeySignature = encodeBase64(signWithNkey(keys.nkeySeed, joinMessage(envelope)));
  const joined = await network.api.call('POST', '/v1/agents/join', {
    body: { token, envelope, nkeySignature },
  });
  expect(joined.status, joined.text).toBe(201);
}

/** A machine that sends no keepalives, and so is never asked to leave. */
async function connect(machine: string, { url }: { url: string }, name = machine) {
  const { nkey, nkeySeed: seed, region } = network.agent(machine).keys;
  const credential = await issueCredential(seeds.account, {
    nkey,
    name,
    ...agentPermissions(name, region),
    expiresAtMs: Date.now() + 3_600_000,
  });
  const options = { url, client: name, seed, credential: () => credential };
  let errors = 0;
  const onStatus = ({ type }: { type: string }) => void (errors += Number(type === 'error'));
  const bus = await connectBus({ ...options, onStatus }, 120_000);
  buses.push(bus);
  const isRefused = () =>
    connectBus(options, 120_000).then(
      (again) => again.close().then(() => false),
      (error: unknown) => String(error).includes('refuses this client'),
    );
  return {
    isRefused,
    async lockedOut(): Promise<void> {
      await until(`${machine} to be disconnected`, () => !bus.connected);
      await until(`${machine} to be refused`, isRefused, undefined, 250);
      await until(`${machine} to keep retrying`, () => errors > 3);
      await bus.close();
    },
  };
}

const revoke = (agent: string) => network.api.call('POST', `/v1/agents/${agent}/revoke`);

test('an agent that the root added is locked out of another server of the cluster', async () => {
  const revoked = await connect('ap-1', brokers.second);
  const kept = await connect('us-1', brokers.second);
  await revoke('ap-1');
  await revoked.lockedOut();
  expect(await kept.isRefused()).toBe(false);
});

test('a replaced machine is locked out, also after the broker has reloaded', async () => {
  await join('old');
  const old = await connect('old', brokers.first);
  await join('new', 'old');
  const replacement = await connect('new', brokers.first, 'old');
  await old.lockedOut();
  await brokers.first.reload();
  await old.lockedOut();
  expect(await replacement.isRefused()).toBe(false);
});

test('an agent behind a leaf server is locked out', async () => {
  // The region has room for two.
  await revoke('eu-1');
  await join('behind');
  const behind = await connect('behind', brokers.leaf);
  await revoke('behind');
  await behind.lockedOut();
});

test('the key of another operator is reported', async () => {
  const revoker = new Revoker(
    brokers.first.url,
    { ...seeds, operator: createBrokerSeeds().operator },
    'test',
  );
  await expect
    .poll(() => revoker.publish(new Map()).catch(String), { timeout: 120_000 })
    .toContain('the broker refuses revocations');
  await revoker.close();
});

test('a coordinator without the operator’s key warns, and still tracks expiries', async () => {
  await network.sql.rows(
    `insert into token (name, hash, scopes, created_at, expires_at, revoked_at)
     select name, sha256(name::bytea), '{read}', now() - age * interval '1 day', now() + rest * interval '1 day', revoked
       from (values ('ci', 85, 5, null), ('fresh', 0, 7, null), ('brief', 0, 1, null), ('gone', 85, 5, now()),
                    ('ancient', 90, -8, null)) as t (name, age, rest, revoked)`,
  );
  await network.stop();
  await network.start(settings);
  await until('a warning', () =>
    network.logs.some(({ reason }) => String(reason).startsWith('nats-operator.nk')),
  );
  const withoutId = (name: string) => name.replace(/ \(.*\)/, '');
  const watched = async () => {
    const { endings } = await network.api.get<SystemResource>('/v1/system');
    return endings.map(({ name }) => withoutId(name)).filter((name) => /token|leaf/.test(name));
  };
  const patiently = { timeout: 120_000, interval: 250 };
  await expect
    .poll(watched, patiently)
    .toEqual(['API token ci', 'API token fresh', 'credential of leaf-eu']);
  expect((await network.api.call('GET', '/metrics')).text).toContain(
    `trustmonitor_expiry_timestamp_seconds{name="credential of leaf-eu"} ${leafExpiresAtMs / 1_000}`,
  );
  const notices = async () => {
    const rows = await network.sql.rows<{ subject: string }>(
      `select distinct subject from notice where topic = 'credential.ending' and subject ~ 'token|leaf'`,
    );
    return rows.map(({ subject }) => withoutId(subject)).toSorted();
  };
  await expect
    .poll(notices, patiently)
    .toEqual(['API token ci, 7 days', 'credential of leaf-eu, 30 days']);
});

test('a region’s earliest leaf expiry counts, until it is renewed or retired', () => {
  const connections = new BrokerConnections();
  const list = (day: number, ...expiries: number[]) => {
    connections.beginListing(day * DAY_MS);
    for (const expiresAtMs of expiries)
      connections.note([{ nkey: '', name: 'leaf-eu', isLeaf: true, expiresAtMs }]);
    return connections.leaves.get('leaf-eu')?.expiresAtMs;
  };
  expect([list(1, 5, 9), list(2, 12, 9), list(3), list(10)]).toEqual([5, 9, 9, undefined]);
});
