/** A grace, an escalation and a lease, on a clock that the test moves. Each must end neither early nor late. */
import { shardOf } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { freezeLeasesOf } from '../support/freeze-lease.ts';
import { QUICK, heartbeatsOf, pathOf } from '../support/heartbeats.ts';
import { THREE, testNetwork } from '../support/network.ts';
import { startReceiver } from '../support/receiver.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
afterAll(() => receiver.close());
beforeEach(() => network.showLogsOnFailure());

test('a job is down after its grace, and escalates after the wait', async () => {
  for (const id of ['first', 'second']) {
    await api.call('PUT', `/v1/channels/${id}`, {
      body: { id, type: 'webhook', url: `${receiver.url}/${id}` },
    });
  }
  const body = { notify: ['first'], escalate: [{ after: '1m', notify: ['second'] }] };
  expect((await api.call('PUT', '/v1/routing', { body })).status).toBe(200);
  const { write, ping } = heartbeatsOf(network);
  const heartbeat = { period: '30s', grace: '30s' };
  const path = pathOf(await write('backup', { ...QUICK, interval: '5s', heartbeat }));
  const pingedAtMs = Date.now();
  await ping(path);

  await network.fastForward(90_000);
  const [incident] = (await api.incidents('backup')).data;
  const openedAtMs = Date.parse(incident!.openedAt);
  expect(openedAtMs - pingedAtMs).toBeGreaterThanOrEqual(60_000);

  await network.fastForward(65_000);
  const [queued] = await sql.rows<{ created_at: Date }>(
    "select created_at from outbox where channel = 'second' and outbox::text like '%incident.escalated%'",
  );
  expect(queued!.created_at.getTime() - pingedAtMs).toBeGreaterThanOrEqual(120_000);
  await until('its delivery', () =>
    receiver.of('/hook/second').some((one) => one.body['type'] === 'incident.escalated'),
  );
});

test("a lost coordinator's shard is taken when its lease has ended", async () => {
  const shard = shardOf('shop');
  await freezeLeasesOf(sql, 'nobody');
  await sql.rows(
    `with locked as (select id from shard where id = $1 for update)
     update shard set owner = 'nobody', epoch = epoch + 1, expires_at = now() + interval '1 min'
       from locked where shard.id = locked.id`,
    [shard],
  );
  await network.fastForward(10_000);
  expect(await sql.count('shard', "owner = 'nobody'")).toBe(1);
  await network.fastForward(60_000);
  expect(await sql.count('shard', "owner = 'nobody'")).toBe(0);
});
