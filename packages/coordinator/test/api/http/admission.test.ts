/** Pages arrive while ordinary work is stuck or plentiful, and that work waits or is told to retry. */
import type { MonitorResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../../client/src/index.ts';
import { DEFAULT_LIMITS } from '../../../src/api/http/rate-and-size-limits.ts';
import { quick } from '../../support/api-client.ts';
import { DAILY, pathOf } from '../../support/heartbeats.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';
import { addSource, callOk, firing } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { sql } = network;
const receiver = await startReceiver();
afterAll(() => receiver.close());
beforeEach(() => network.showLogsOnFailure());
const hook = { id: 'ops', type: 'webhook', url: `${receiver.url}/ops` };
await callOk(network.api, 'PUT', '/v1/channels/ops', hook);

const paged = (type: string, word: string) =>
  until(`${type} of ${word}`, () =>
    receiver.messages.some(({ body }) => {
      const text = JSON.stringify(body);
      return text.includes(type) && text.includes(word);
    }),
  );
const countBlocked = () =>
  sql.count('pg_stat_activity', "datname = current_database() and wait_event_type = 'Lock'");

async function lockUntilTheEnd(table: string) {
  const release = await sql.lock(table, 'exclusive');
  onTestFinished(release);
  return release;
}

test('applies in parallel all succeed, on no more than ten connections', async () => {
  const { api } = network;
  const answers = await Promise.all(
    Array.from({ length: 30 }, (_, i) => {
      const body = { owner: 'many', monitors: [quick(`many-${i}`, { enabled: false })] };
      return api.call('POST', '/v1/apply', { body });
    }),
  );
  expect(answers.filter(({ status }) => status !== 200).map(({ text }) => text)).toEqual([]);
  expect((await sql.others()).length).toBeLessThanOrEqual(10);
});

test('an apply that is under way holds up no page of its monitors, and then closes what it stops', async () => {
  const { api } = network;
  const ids = ['edited', 'paused', 'pruned'];
  for (const id of ids) network.voteAll(id, 'up');
  await callOk(api, 'POST', '/v1/apply', { owner: 'long', monitors: ids.map((id) => quick(id)) });
  for (const id of ids) await api.verdict(id, 'up');
  // An apply stops here after it has locked all of its monitors.
  const release = await lockUntilTheEnd('audit');
  const monitors = [quick('edited', { name: 'Edited' }), quick('paused', { enabled: false })];
  const applied = callOk(api, 'POST', '/v1/apply', { owner: 'long', monitors, prune: true });
  await until('the apply to wait', countBlocked);
  for (const id of ids) network.voteAll(id, 'down');
  for (const id of ids) await paged('incident.opened', id);
  await release();
  await applied;
  const open = await sql.rows('select monitor from incident where resolved_at is null');
  expect(open).toEqual([{ monitor: 'edited' }]);
  await api.pauseAll();
});

test('a long route runs two requests at a time, and holds up no other route', async () => {
  const { api } = network;
  const release = await sql.lock('slo', 'access exclusive');
  onTestFinished(release);
  const lists = Array.from({ length: 6 }, () => api.call('GET', '/v1/slos'));
  await until('two lists to wait', async () => (await countBlocked()) >= 2);
  // Six would have taken all the connections of ordinary requests.
  expect((await api.call('GET', '/v1/tokens')).status).toBe(200);
  await release();
  expect((await Promise.all(lists)).map(({ status }) => status)).toEqual(lists.map(() => 200));
});

test('with a full queue, requests are told to retry while pages, pings and acknowledgements go through', async () => {
  await network.stop();
  await network.start({ apiLimits: { ...DEFAULT_LIMITS, 'waiting-requests': 12 } });
  const { api } = network;
  const source = await addSource(api, 'prometheus');
  const job = await callOk<MonitorResource>(api, 'PUT', '/v1/monitors/job', {
    name: 'job',
    ...DAILY,
  });
  network.voteAll('shop', 'up');
  await api.create('shop');
  await api.verdict('shop', 'up');

  const release = await lockUntilTheEnd('deployment');
  let refusals = 0;
  const counting: typeof fetch = async (request) => {
    const response = await fetch(request);
    if (response.status === 503) refusals += 1;
    return response;
  };
  const client = createClient({ url: api.url, token: await network.token(), fetch: counting });
  const writes = Array.from({ length: 25 }, (_, i) =>
    client.POST('/v1/deployments', { body: { service: 'shop', version: `${i}` } }),
  );
  const refused = await until('a refusal', async () => {
    const answer = await api.call('GET', '/v1/monitors');
    return refusals > 0 && answer.status !== 200 && answer;
  });
  expect(refused.body).toMatchObject({ status: 503, code: 'server.busy' });
  expect(refused.body.detail).toContain('waiting-requests');
  expect(refused.headers.get('retry-after')).toBe('2');

  network.voteAll('shop', 'down');
  await source.send(firing('DiskFull', { severity: 'critical' }));
  expect((await api.as(null).call('POST', pathOf(job))).status).toBe(200);
  expect((await api.call('GET', '/readyz?scope=api')).status).toBe(200);
  await paged('incident.opened', 'shop');
  await paged('opened', 'DiskFull');
  const [incident] = await sql.rows<{ id: string }>(
    "select id from incident where monitor = 'shop'",
  );
  await callOk(api, 'POST', `/v1/incidents/${incident!.id}/ack`, {});

  await release();
  const statuses = (await Promise.all(writes)).map(({ response }) => response.status);
  expect(statuses).toEqual(writes.map(() => 201));
  expect(await sql.count('deployment')).toBe(25);
});
