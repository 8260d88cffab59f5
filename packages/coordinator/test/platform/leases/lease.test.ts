/** Fencing between coordinators, including one that is paused in a transaction. */
import { describe, expect, test } from 'vitest';
import { deregister, evictNamesakes } from '../../../src/platform/leases/coordinators-table.ts';
import { renew } from '../../../src/platform/leases/renewal-table.ts';
import {
  lockOwnedShards,
  noteTurn,
  releaseShards,
  takeShards,
} from '../../../src/platform/leases/lease-table.ts';
import { splitNextShard } from '../../../src/platform/leases/split-table.ts';
import { testStore } from '../../support/database.ts';

const TTL_SECONDS = 10;
const store = await testStore();
const [first, second] = [await store.open(), await store.open()];

const take = (db: typeof first, owner: string, ...shards: number[]) =>
  takeShards(db, owner, shards, TTL_SECONDS);
const renewAs = (db: typeof first, id: string) =>
  renew(db, { id, name: id }, 'there', TTL_SECONDS, TTL_SECONDS / 2);
const held = (db: typeof first, owner: string, epochs: ReadonlyMap<number, number>) =>
  db.transaction(async (tx) => [...(await lockOwnedShards(tx, owner, epochs))]);
/** Expires these leases. */
const expire = (...shards: number[]) =>
  first.query(`update shard set expires_at = now() where id = any($1::smallint[])`, [shards]);

test('only free shards are taken, and each takeover raises that shard’s epoch', async () => {
  const a = await take(first, 'a', 1, 2, 3);
  expect([...a.keys()].toSorted()).toEqual([1, 2, 3]);
  expect((await take(second, 'b', 2, 3, 4)).size).toBe(1);
  await expire(2);
  const b = await take(second, 'b', 1, 2);
  expect([...b]).toEqual([[2, (a.get(2) ?? 0) + 1]]);
  // Neither an old epoch nor another name will do.
  expect(await held(first, 'a', a)).toEqual([1, 3]);
  expect(await held(first, 'a', b)).toEqual([]);
  expect(await held(second, 'b', b)).toEqual([2]);
  expect(await held(second, 'b', new Map([[2, a.get(2) ?? 0]]))).toEqual([]);
});

test('an expired shard that was not taken is renewed with the same epoch', async () => {
  const a = await take(first, 'renewing', 5, 6);
  await expire(5, 6);
  await take(second, 'b', 6);
  expect((await renewAs(first, 'renewing')).owned).toEqual(new Map([[5, a.get(5)]]));
  expect((await take(second, 'b', 5)).size).toBe(0);
  await releaseShards(first, 'renewing', [5, 6]);
  expect([...(await take(second, 'b', 5)).keys()]).toEqual([5]);
  const { leases, nowMs } = await renewAs(first, 'renewing');
  expect(leases).toHaveLength(16);
  expect(leases[5]?.owner).toBe('b');
  expect(leases[5]?.expiresAtMs).toBeGreaterThan(nowMs);
});

test('a takeover skips a locked shard, and a renewal does not wait for it', async () => {
  const a = await take(first, 'a', 7);
  await expire(7);
  await first.transaction(async (tx) => {
    expect([...(await lockOwnedShards(tx, 'a', a))]).toEqual([7]);
    expect((await take(second, 'b', 7)).size).toBe(0);
    expect((await renewAs(second, 'a')).owned.has(7)).toBe(true);
  });
  await expire(7);
  expect((await take(second, 'b', 7)).size).toBe(1);
  expect(await held(first, 'a', a)).toEqual([]);
});

test('the transaction of a paused coordinator is aborted and rolled back', async () => {
  const paused = await store.open({ idleInTransactionMs: 300 });
  const epochs = await take(paused, 'paused', 8);
  await store.database.query('create table if not exists written (by_whom text)');
  await expire(8);
  const writing = paused.transaction(async (tx) => {
    await lockOwnedShards(tx, 'paused', epochs);
    await tx.query("insert into written values ('paused')");
    // The takeover succeeds only after the server's idle timeout.
    while ((await take(second, 'b', 8)).size === 0);
    await tx.query("insert into written values ('paused, later')");
  });
  await expect(writing).rejects.toMatchObject({ code: 'postgres.unavailable' });
  expect((await second.query('select * from written')).rows).toEqual([]);
  // The pool gives a new connection.
  expect((await paused.query('select 1 as one')).rows).toEqual([{ one: 1 }]);
});

describe('a turn', () => {
  const note = (coordinator: string, turn: number) =>
    first.transaction((tx) => noteTurn(tx, coordinator, turn));

  test('is noted once for each coordinator, and the next one again', async () => {
    expect(await note('a', 1)).toBe(true);
    expect(await note('a', 1)).toBe(false);
    expect(await note('b', 1)).toBe(true);
    expect(await note('a', 2)).toBe(true);
    expect(await note('a', 1)).toBe(false);
  });

  test('that is rolled back was never noted', async () => {
    const failing = first.transaction(async (tx) => {
      await noteTurn(tx, 'c', 1);
      throw new Error('no');
    });
    await expect(failing).rejects.toThrow('no');
    expect(await note('c', 1)).toBe(true);
  });
});

test('a coordinator is live while it renews, and evicts an earlier one with its name', async () => {
  await first.query('delete from coordinator');
  const registered = async () => (await renewAs(first, 'me')).live.filter(({ id }) => id !== 'me');
  const live = async () => (await registered()).map(({ id }) => id);
  await renew(first, { id: 'x', name: 'host:7070' }, 'there', TTL_SECONDS);
  await renew(first, { id: 'y', name: 'other:7070' }, 'there', TTL_SECONDS);
  await renew(first, { id: 'y', name: 'other:7070' }, 'away', TTL_SECONDS);
  // An earlier release registers no broker state, and counts as connected.
  await first.query(
    `insert into coordinator (id, name, expires_at)
     values ('older', 'older:7070', now() + interval '10 s')`,
  );
  expect(await registered()).toEqual([
    { id: 'older', broker: 'there', server: null, hearsQuorum: null },
    { id: 'x', broker: 'there', server: null, hearsQuorum: null },
    { id: 'y', broker: 'away', server: null, hearsQuorum: null },
  ]);
  await deregister(first, 'older');
  const x = await take(first, 'x', 10, 11);
  await evictNamesakes(first, { id: 'z', name: 'host:7070' });
  expect(await live()).toEqual(['y']);
  expect([...(await take(second, 'z', 10, 11)).keys()].toSorted()).toEqual([10, 11]);
  expect(await held(first, 'x', x)).toEqual([]);
  await deregister(first, 'y');
  expect(await live()).toEqual([]);
});

test('a split fences decisions for the parent, and its owner keeps both halves', async () => {
  await expire(0);
  const before = await take(first, 'splitting', 0);
  expect(await second.transaction((tx) => splitNextShard(tx, 17))).toBe(16);
  expect(await second.transaction((tx) => splitNextShard(tx, 17))).toBeNull();
  expect(await held(first, 'splitting', before)).toEqual([]);
  const after = (await renewAs(first, 'splitting')).owned;
  expect(await held(first, 'splitting', after)).toEqual([0, 16]);
});
