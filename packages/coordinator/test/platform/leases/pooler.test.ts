/** Two coordinators behind PgBouncer in transaction mode, which passes on no notification. */
// @module-tag scenario
import { DUTY_SHARD } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { promisedMs } from '../../../../../test/faults/support/scale.ts';
import { ApiClient } from '../../support/api-client.ts';
import { ON_TRIGGER, testNetwork } from '../../support/network.ts';
import { startPgBouncer } from '../../support/pgbouncer.ts';

const network = await testNetwork();
const { sql } = network;

test('a ping, Check now and a composite act at once, whichever coordinator is asked', async ({
  skip,
}) => {
  const databaseUrl = await startPgBouncer(network.config.databaseUrl, { poolSize: 20 });
  if (databaseUrl === null) return skip('pgbouncer is not installed (Debian package pgbouncer)');
  network.showLogsOnFailure();
  const leader = await until('PgBouncer', () => network.start({ databaseUrl }));
  const other = await network.start({ databaseUrl });
  onTestFinished(async () => {
    for (const one of [other, leader]) await network.stop(one);
  });
  const { api } = network;
  const [{ owner } = {}] = await sql.rows<{ owner?: string }>(
    'select owner from shard where id = $1',
    [DUTY_SHARD],
  );
  await until('fair shares', async () => (await sql.count('shard', 'owner <> $1', [owner])) === 8);
  const put = async (id: string, body: object) => {
    const answer = await api.call<{ pingUrl: string }>('PUT', `/v1/monitors/${id}`, {
      body: { name: id, ...body },
    });
    expect(answer.status, answer.text).toBe(200);
    return answer.body;
  };

  // No interval comes round while this test runs, so only a signal can start these rounds.
  const { pingUrl } = await put('job', {
    type: 'heartbeat',
    interval: ON_TRIGGER.interval,
    heartbeat: { period: '1d' },
  });
  const ping = (end: string) => fetch(`${other.url}${new URL(pingUrl).pathname}${end}`);
  await ping('');
  await api.verdict('job', 'up');
  await ping('/fail');
  await api.incidentOf('job', 'open');

  const ids = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => `site-${name}`);
  for (const id of ids) await network.watch(id);
  const member = ids.find((id) => other.loop().monitors.get(id) !== undefined)!;
  await put('either', { type: 'composite', members: ids, downWhen: 'any' });
  await api.verdict('either', 'up');
  network.voteAll(member, 'down');
  const asked = await new ApiClient(leader.url, await network.token()).call(
    'POST',
    `/v1/monitors/${member}/check`,
  );
  expect(asked.status).toBe(202);
  await api.incidentOf(member, 'open');
  // Its own rounds would find that too, within a minute.
  await until(
    'the composite',
    () => sql.count('incident', "monitor = 'either'"),
    promisedMs(4_000),
  );
  expect(
    await sql.count('pg_stat_activity', "datname = current_database() and query like 'listen %'"),
  ).toBe(0);
});
