/** The broker over WebSocket on the API's port: with real nats-servers. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { request, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  connectBus,
  createBrokerSeeds,
  issueCredential,
  reachBroker,
  signWithNkey,
} from '@trustmonitor/bus';
import { encodeBase64, encodeUtf8 } from '@trustmonitor/evidence';
import { credentialRequestText, gatewayUrlOf, leafPermissions } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { startBrokerCluster } from '../../support/broker-cluster.ts';
import { testNetwork } from '../../support/network.ts';

const seeds = createBrokerSeeds();
const leaf = { name: 'leaf-eu', ...leafPermissions('eu', []), expiresAtMs: null };
const brokers = await startBrokerCluster(seeds, leaf);
afterAll(() => brokers.stop());
const network = await testNetwork();
const ownAgents = new Map(['eu-1', 'ap-1'].map((name) => [name, network.agent(name).keys.nkey]));
await network.start({ natsUrl: brokers.first.url, natsAccountSeed: seeds.account, ownAgents });
const url = gatewayUrlOf(network.api.url);

async function connect(
  name: string,
  { account = seeds.account, leftMs = 60_000, seedOf = 'eu-1' } = {},
) {
  const credential = await issueCredential(account, {
    nkey: network.agent('eu-1').keys.nkey,
    name,
    publish: ['echo'],
    subscribe: ['echo'],
    expiresAtMs: Date.now() + leftMs,
  });
  const seed = network.agent(seedOf).keys.nkeySeed;
  const bus = await connectBus({ url, client: name, seed, credential: () => credential }, 0);
  onTestFinished(() => bus.close());
  return bus;
}

test('messages of many frames pass both ways, also after a reconnect', async () => {
  const bus = await connect('eu-1');
  expect(bus.address).toBe('127.0.0.1');
  const received: Buffer[] = [];
  bus.subscribe('echo', ({ data }) => received.push(Buffer.from(data)));
  await bus.reconnect();
  await until('the new connection', () => bus.connected);
  const large = Buffer.alloc(900_000, 'abcdefg');
  for (let i = 0; i < 5; i++) bus.publish('echo', large);
  await until('all of them', () => received.length === 5);
  expect(received.every((one) => one.equals(large))).toBe(true);
});

test.each([
  ['has a credential of another network', 'eu-1', { account: createBrokerSeeds().account }],
  ['has an expired credential', 'eu-1', { leftMs: -60_000 }],
])('the coordinator refuses an agent that %s', async (_why, name, options) => {
  await expect(connect(name, options)).rejects.toThrow(
    'no current credential of an enrolled agent',
  );
});

test('an agent that joined after a restored backup is let in, and a revoked one is not', async () => {
  expect((await connect('late')).connected).toBe(true);
  expect((await network.api.call('POST', '/v1/agents/ap-1/revoke')).status).toBeLessThan(300);
  await expect(connect('ap-1')).rejects.toThrow('no current credential of an enrolled agent');
});

test('the server’s own agent renews its credential with its own key, until it is revoked', async () => {
  const renew = async (agent: string, keysOf = agent): Promise<number> => {
    const { nkey, nkeySeed } = network.agent(keysOf).keys;
    const at = new Date().toISOString();
    const signed = signWithNkey(nkeySeed, encodeUtf8(credentialRequestText('test', agent, at)));
    const body = { nkey, at, signature: encodeBase64(signed) };
    return (await network.api.as(null).call('POST', `/v1/agents/${agent}/credential`, { body }))
      .status;
  };
  await network.api.call('POST', '/v1/agents/ap-1/revoke');
  expect(await renew('eu-1')).toBe(200);
  expect([await renew('eu-1', 'us-1'), await renew('us-1'), await renew('ap-1')]).toEqual([
    401, 401, 401,
  ]);
});

test('the broker still refuses a credential without its key', async () => {
  await expect(connect('eu-1', { seedOf: 'us-1' })).rejects.toThrow(/refuses this client/);
});

test('a joining agent can tell the gateway from a wrong address', async () => {
  await reachBroker(url);
  await expect(reachBroker(`${url}/x`)).rejects.toThrow('cannot be used');
});

test('a request that offers HTTP/2 is answered as any other, body and all', async () => {
  const headers = {
    authorization: `Bearer ${(await readFile(join(network.keys.folder, 'admin.token'), 'utf8')).trim()}`,
    connection: 'Upgrade, HTTP2-Settings',
    upgrade: 'h2c',
    'content-type': 'application/json',
  };
  const sent = request(`${network.api.url}/v1/join-tokens`, {
    method: 'POST',
    headers,
    agent: false,
  });
  const [response] = (await once(sent.end('{"region":"eu"}'), 'response')) as [IncomingMessage];
  expect([response.statusCode, await text(response)]).toEqual([
    201,
    expect.stringContaining('tmj_'),
  ]);
});
