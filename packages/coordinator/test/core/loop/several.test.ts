/** Two coordinators on one database and broker: sharing shards, takeovers and notifications. */
import { DUTY_SHARD, PUSH, SHARD_COUNT, shardOf } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, test } from 'vitest';
import { freezeLeasesOf } from '../../support/freeze-lease.ts';
import { testNetwork } from '../../support/network.ts';
import { expectVerified } from '../../support/verify.ts';

const network = await testNetwork();
const { sql } = network;
/** Shards move one per step. */
const QUICK = { leaseTimes: { ttlMs: 10_000, stepMs: 250 } };
const first = await network.start({}, QUICK);
const firstApi = network.api;
const second = await network.start();
const secondApi = network.api;
beforeEach(() => network.showLogsOnFailure());

const owners = () =>
  sql.rows<{ owner: string; shards: number }>(
    'select owner, count(*)::int as shards from shard where expires_at > now() group by owner',
  );
const ownerOf = async (shard: number) =>
  (await sql.rows<{ owner: string | null }>('select owner from shard where id = $1', [shard]))[0]
    ?.owner;

test('they converge to half of the shards each', async () => {
  await until('equal shares', async () => {
    const shares = await owners();
    return shares.length === 2 && shares.every(({ shards }) => shards === SHARD_COUNT / 2);
  });
});

test('a monitor written through either API is checked by its owner, and visible in both', async () => {
  const ids = ['edited-a', 'edited-b', 'edited-c', 'edited-d', 'edited-e', 'edited-f'];
  for (const id of ids) network.voteAll(id, 'up');
  for (const [i, id] of ids.entries()) await (i % 2 === 0 ? firstApi : secondApi).create(id);
  const decidedBy = await Promise.all(ids.map((id) => ownerOf(shardOf(id))));
  expect(new Set(decidedBy).size).toBe(2);
  for (const id of ids) {
    await firstApi.verdict(id, 'up');
    await secondApi.verdict(id, 'up');
  }
  // The other replica's edit is in the next job.
  for (const [i, id] of ids.entries()) {
    const edited = await (i % 2 === 0 ? secondApi : firstApi).create(id, { timeout: '300ms' });
    await until(`${id} to be asked as edited`, () =>
      network.agents.some((a) => a.lastJob(id)?.check.digest === edited.checkDigest),
    );
  }
});

test('a stopped coordinator hands over at once, and open incidents continue', async () => {
  const ids = ['handed-a', 'handed-b', 'handed-c', 'handed-d', 'handed-e', 'handed-f'];
  for (const id of ids) network.voteAll(id, 'down');
  for (const id of ids) await firstApi.create(id);
  const incidents = new Map<string, string>();
  for (const id of ids) incidents.set(id, (await firstApi.incidentOf(id, 'open')).id);
  expect(new Set(await Promise.all(ids.map((id) => ownerOf(shardOf(id))))).size).toBe(2);
  await network.stop(first);
  await until('the other to have all', async () => (await owners())[0]?.shards === SHARD_COUNT);
  for (const id of ids) network.voteAll(id, 'up');
  for (const id of ids) {
    const resolved = await secondApi.incidentOf(id, 'resolved');
    expect(resolved.id).toBe(incidents.get(id));
    expect((await secondApi.incidents(id)).data).toHaveLength(1);
    await expectVerified(network, resolved.id);
  }
  expect(network.coordinator).toBe(second);
});

/** Frees a shard without its owner noticing, as after a pause longer than the lease. */
const freeShard = (shard: number) =>
  sql.rows(
    `with locked as (select id from shard where id = $1 for update)
     update shard set owner = null, epoch = epoch + 1, expires_at = now()
       from locked where shard.id = locked.id`,
    [shard],
  );

/** A round of the monitor that was opened after now, with the votes of this region. */
async function nextRoundBy(id: string, region: string): Promise<void> {
  const [last] = await sql.rows<{ id: string }>('select max(id::text) as id from any_round');
  await until(`${id} to be voted on by ${region}`, async () => {
    const { data } = await secondApi.rounds(id);
    return data.some((r) => r.id > (last?.id ?? '') && r.votes.some((v) => v.region === region));
  });
}

test('a monitor that changes kind moves to the shard of its new kind, and back', async () => {
  const asHeartbeat = {
    name: 'mover',
    type: 'heartbeat',
    interval: '1s',
    heartbeat: { period: '1d', grace: '1d' },
  };
  const shardNow = async () =>
    (await sql.rows<{ shard: number }>("select shard from monitor where id = 'mover'"))[0]?.shard;
  // Start a second coordinator, so that the two shards get different owners.
  await network.start();
  await freeShard(shardOf('mover'));
  await until('different owners', async () => {
    const [own, duty] = [await ownerOf(shardOf('mover')), await ownerOf(DUTY_SHARD)];
    return typeof own === 'string' && typeof duty === 'string' && own !== duty;
  });
  network.voteAll('mover', 'up');
  await secondApi.create('mover');
  await nextRoundBy('mover', 'eu');
  const put = await secondApi.call('PUT', '/v1/monitors/mover', { body: asHeartbeat });
  expect(put.status, put.text).toBe(200);
  expect(await shardNow()).toBe(DUTY_SHARD);
  await nextRoundBy('mover', PUSH.region);
  await secondApi.create('mover');
  expect(await shardNow()).toBe(shardOf('mover'));
  await nextRoundBy('mover', 'eu');
});

test('heartbeat batches stay one chain across handovers', async () => {
  const body = {
    name: 'beating',
    type: 'heartbeat',
    interval: '1s',
    heartbeat: { period: '1d', grace: '1d' },
  };
  const put = await secondApi.call('PUT', '/v1/monitors/beating', { body });
  expect(put.status, put.text).toBe(200);
  await nextRoundBy('beating', PUSH.region);
  for (let i = 0; i < 3; i++) {
    await freeShard(DUTY_SHARD);
    await nextRoundBy('beating', PUSH.region);
  }
  const chain = await sql.rows<{ seq: number; prev: string | null; digest: string }>(
    `select seq::int, encode(digest, 'hex') as digest,
            convert_from(decode(envelope::jsonb ->> 'payload', 'base64'), 'utf8')::jsonb ->> 'prev' as prev
       from batch where agent = $1 order by seq`,
    [PUSH.agent],
  );
  expect(chain.map(({ seq }) => seq)).toEqual(chain.map((_, i) => i + 1));
  expect(chain.map(({ prev }) => prev)).toEqual([
    null,
    ...chain.slice(0, -1).map(({ digest }) => digest),
  ]);
  await network.stop();
});

test('a coordinator that loses a shard stops writing for it, and continues with the rest', async () => {
  const ids = ['kept', 'lost'];
  for (const id of ids) network.voteAll(id, 'up');
  for (const id of ids) await secondApi.create(id);
  for (const id of ids) await secondApi.verdict(id, 'up');
  const shard = shardOf('lost');
  expect(shard).not.toBe(shardOf('kept'));
  // An absent owner, whose lease outlasts the test.
  await freezeLeasesOf(sql, 'nobody');
  await sql.rows(
    `with locked as (select id from shard where id = $1 for update)
     update shard set owner = 'nobody', epoch = epoch + 1, expires_at = now() + interval '1 hour'
       from locked where shard.id = locked.id`,
    [shard],
  );
  const rounds = () => sql.count('any_round', "monitor = 'lost'");
  const before = await rounds();
  const kept = await sql.count('any_round', "monitor = 'kept'");
  await until('three rounds of the other', async () => {
    return (await sql.count('any_round', "monitor = 'kept'")) >= kept + 3;
  });
  expect(await rounds()).toBe(before);
  await until('it to be shed', () =>
    network.logs.some(({ msg }) => /decide[s]? about these now|shard lost/.test(msg)),
  );
});
