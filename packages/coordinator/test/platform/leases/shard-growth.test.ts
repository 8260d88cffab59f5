/** A running network gets more shards. */
import { DUTY_SHARD, shardOf } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { expectVerified } from '../../support/verify.ts';

const SHARDS = 18;
const network = await testNetwork();
const { sql } = network;

const nameIn = (shard: number, prefix: string): string =>
  Array.from({ length: 1_000 }, (_, i) => `${prefix}-${i}`).find(
    (id) => shardOf(id, SHARDS) === shard,
  )!;

test('monitors move to new shards with their open incidents, and heartbeats stay', async () => {
  network.showLogsOnFailure();
  await network.start();
  const { api } = network;
  const [stays, moves, later, job] = [
    nameIn(1, 'a'),
    nameIn(17, 'b'),
    nameIn(16, 'c'),
    nameIn(16, 'd'),
  ];
  const body = { name: job, type: 'heartbeat', heartbeat: { period: '1d', grace: '1d' } };
  expect((await api.call('PUT', `/v1/monitors/${job}`, { body })).status).toBe(200);
  for (const id of [stays, moves]) {
    network.voteAll(id, 'down');
    await api.create(id);
  }
  const opened = [await api.incidentOf(stays, 'open'), await api.incidentOf(moves, 'open')];

  await network.start({ shards: SHARDS });
  await until('the first coordinator to know all shards', async () =>
    (await api.call('GET', '/readyz')).text.includes(`of ${SHARDS} shards`),
  );
  for (const id of [stays, moves, later]) network.voteAll(id, 'up');
  await api.create(later);
  const stored = await sql.rows<{ shard: number }>('select shard from monitor order by id');
  expect(stored.map(({ shard }) => shard)).toEqual([1, 17, 16, DUTY_SHARD]);
  for (const { id, monitor } of opened) {
    expect((await api.incidentOf(monitor, 'resolved')).id).toBe(id);
    await expectVerified(network, id);
  }
  await api.verdict(later, 'up');
  expect(await sql.count('incident')).toBe(2);
});
