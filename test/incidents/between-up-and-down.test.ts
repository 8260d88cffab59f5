/** Real processes and targets that hang, fail now and then, or change how they fail. */
// @module-tag scenario
// @module-tag soak
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { Outages } from '../support/outages.ts';
import { startReceiver } from '../support/receiver.ts';
import { sharedNetwork } from '../support/shared.ts';

const network = await sharedNetwork();
const { api } = network;
const outages = new Outages(network);
const receiver = await startReceiver();
afterAll(() => receiver.close());
beforeEach(() => network.showLogsOnFailure());

const channel = { id: 'between', type: 'webhook', url: receiver.url };
expect((await api.call('PUT', '/v1/channels/between', channel)).status).toBe(200);

const messagesOf = (id: string) => receiver.notifications.filter((one) => one.monitor?.id === id);
const announced = (id: string, type: string) =>
  until(`${type} of ${id}`, () => messagesOf(id).find((one) => one.type === type));

/** Answers each request with the status that `status` gives; null leaves it unanswered. */
async function startServer(status: () => number | null) {
  const server = createServer((_request, response) => {
    const code = status();
    if (code !== null) response.writeHead(code).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

test('an outage that turns from a hang to errors is one incident, updated once', async () => {
  let status: number | null = 200;
  using server = await startServer(() => status);
  await using _ = await outages.watch('hangs', { url: server.url, interval: '3s', timeout: '3s' });
  await outages.verdictOf('hangs', 'up');
  status = null;
  const { id, reason } = await outages.incidentOf('hangs', 'open');
  expect(reason).toContain('no complete answer in time');

  status = 503;
  expect(await announced('hangs', 'incident.updated')).toMatchObject({
    incident: id,
    summary: 'hangs is still down, now for another reason',
    reason: 'HTTP 503 Service Unavailable',
    failureClass: 'server_error',
  });
  expect((await outages.incidentOf('hangs', 'open')).reason).toBe('HTTP 503 Service Unavailable');

  status = 200;
  await announced('hangs', 'incident.resolved');
  const types = messagesOf('hangs').map(({ type }) => type);
  expect(types).toEqual(['incident.opened', 'incident.updated', 'incident.resolved']);
  const bundle = await api.evidence(id);
  expect(await outages.verify(bundle)).toMatchObject({ code: 0 });
  // The new reason is signed, in a step that earlier formats do not allow.
  expect(JSON.parse(Buffer.from(bundle).toString())).toMatchObject({
    mediaType: expect.stringContaining('.v5+json') as string,
    chain: [{}, {}],
  });
});

async function expectOnlyOneWarning(id: string): Promise<void> {
  await announced(id, 'warning.resolved');
  expect(messagesOf(id).map(({ type }) => type)).toEqual(['warning.opened', 'warning.resolved']);
  expect((await api.incidents(id)).data).toEqual([]);
}

test('failures of every fourth request are a warning', async () => {
  let requests = 0;
  let isBroken = true;
  using server = await startServer(() => (isBroken && (requests += 1) % 4 === 0 ? 503 : 200));
  const confirm = { rounds: 20, after: '1s' };
  await using _ = await outages.watch('flaky', { url: server.url, confirm });
  expect(await announced('flaky', 'warning.opened')).toMatchObject({
    kind: 'intermittent',
    summary: 'flaky fails intermittently',
    reason: expect.stringMatching(/^\d+ of the last \d+ requests failed.* HTTP 503/) as string,
  });
  isBroken = false;
  await expectOnlyOneWarning('flaky');
});
