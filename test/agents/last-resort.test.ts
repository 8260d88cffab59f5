/** Real agents notify a marked channel when the server is lost. */
// @module-tag scenario
// @module-tag soak
import { existsSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { freePort, closedPort } from '@trustmonitor/testkit/targets';
import { afterAll, expect, test } from 'vitest';
import { startNetwork } from '../support/network.ts';
import { startReceiver } from '../support/receiver.ts';

const REGIONS = ['eu', 'us', 'ap'];
const SECRET = `whsec_${'A'.repeat(40)}`;

/** Stands for the sender's own network. */
const canaryPort = await freePort();
const canary = createServer((socket) => socket.destroy());
const network = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: region })),
  env: (name) => ({
    TM_LAST_RESORT_SECONDS: '10',
    TM_LOOP_DELAY_LIMIT_MS: '60000',
    ...(name === 'eu' && { TM_LOG_LEVEL: 'debug', TM_CANARIES: `tcp://127.0.0.1:${canaryPort}` }),
  }),
});
const { api } = network;
const receiver = await startReceiver();
afterAll(async () => {
  canary.close();
  await receiver.close();
});

const fileOf = (region: string) => join(network.dataDirectory(region), 'last-resort.json');
const put = async (channel: object) => (await api.call('PUT', '/v1/channels/ops', channel)).status;
const sentBy = (agent: string) =>
  receiver.received.filter(({ body }) => 'agent' in body && body.agent === agent);

test('one agent notifies once its own network works, and resolves when the server is back', async () => {
  const { data: agents } = await api.agents();
  const [eu = '', us = '', ap = ''] = REGIONS.map(
    (name) => agents.find(({ region }) => region === name)?.agent,
  );
  const channel = { id: 'ops', type: 'webhook', url: receiver.url, secrets: [SECRET] };
  expect(await put({ ...channel, lastResort: [eu, us] })).toBe(200);
  const ready = [eu, us].map((agent) => ({ agent, channel: 'ops', isOnServer: true }));
  await expect
    .poll(async () => (await api.call('GET', '/v1/system')).body)
    .toHaveProperty('lastResort.agents', ready);
  await expect.poll(() => readFile(fileOf('eu'), 'utf8')).toContain(SECRET);
  expect((await stat(fileOf('eu'))).mode & 0o777).toBe(0o600);
  expect(existsSync(fileOf('ap'))).toBe(false);
  // A webhook would not merge a second agent's message with the first, so that one never sends.
  expect(await readFile(fileOf('eu'), 'utf8')).toContain('"role":"sender"');
  await expect.poll(() => readFile(fileOf('us'), 'utf8')).toContain('"role":"reserve"');

  // Whoever does not know the secret cannot have it sent to another agent.
  const kept = { ...channel, secrets: [{ secretRef: 'secrets.0' }] };
  const made = await api.call<{ token: string }>('POST', '/v1/tokens', {
    name: 'editor',
    scopes: ['channels:write'],
  });
  const asEditor = { authorization: `Bearer ${made.body.token}` };
  const widened = { ...kept, lastResort: [eu, ap] };
  expect((await api.call('PUT', `/v1/channels/${channel.id}`, widened, asEditor)).status).toBe(422);

  await network.coordinator.end('SIGKILL');
  // Its orders survive a restart without the server.
  await network.agent('eu').end('SIGKILL');
  network.startAgent('eu');
  await expect
    .poll(() => network.agent('eu').log.split('own network fails').length)
    .toBeGreaterThan(9);
  expect(sentBy(eu)).toEqual([]);

  canary.listen(canaryPort, '127.0.0.1');
  await expect.poll(() => sentBy(eu)).toHaveLength(1);
  expect(sentBy(eu)[0]?.headers['webhook-signature']).toMatch(/^v1,/);

  await network.startCoordinator();
  await expect
    .poll(() => sentBy(eu).map(({ body }) => body))
    .toMatchObject([
      { type: 'monitoring.failing', topic: 'server.lost' },
      { type: 'monitoring.recovered', topic: 'server.lost' },
    ]);
  expect(sentBy(us)).toEqual([]);

  expect(await put({ ...kept, lastResort: [eu] })).toBe(200);
  await expect.poll(() => existsSync(fileOf('us'))).toBe(false);
});

test("it names what the agent sees failing, and to a team's channel only that team's monitors", async () => {
  const url = `http://127.0.0.1:${await closedPort()}/`;
  for (const name of ['ours', 'theirs']) {
    const monitor = { name, url, interval: '1s', timeout: '1s' };
    expect((await api.call('POST', '/v1/monitors', monitor)).status).toBe(201);
    await expect.poll(() => network.agent('eu').log).toMatch(new RegExp(`standing.*"${name}"`));
  }
  const team = { name: 'Ours', selector: { monitors: ['ours'] }, channels: ['ops'] };
  expect((await api.call('PUT', '/v1/teams/ours', team)).status).toBe(200);
  await expect.poll(() => readFile(fileOf('eu'), 'utf8')).toContain('"monitors":["ours"]');
  await network.coordinator.end('SIGKILL');
  await expect
    .poll(() => sentBy('eu-1')[2]?.body.summary)
    .toMatch(/Failing from eu-1, unconfirmed: ours$/);
});
