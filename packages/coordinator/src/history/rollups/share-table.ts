/**
 * Which coordinator rolls up and packs which monitors: the one that holds their shard.
 *
 * That only spreads the work. Locks keep it correct while two coordinators take the same monitor for
 * theirs, as during a takeover or a split.
 */
import { DUTY_SHARD, shardOf } from '@trustmonitor/protocol';
import { lockByNumbers } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Shards } from '../../platform/store/shards.ts';

/** Part of the locks' identity, so it never changes. Up to this many shards share no lock. */
const LOCKS = 64;

/** Once in a transaction, before it reads what it will rewrite of these monitors' history. */
export async function lockMonitors(tx: Queryable, monitors: readonly string[]): Promise<void> {
  const numbers = new Set(monitors.map((monitor) => shardOf(monitor, LOCKS)));
  await lockByNumbers(tx, 'monitorHistory', [...numbers]);
}

/** The holder of the duties also takes the shards that nobody else works on. */
export async function selectShare(db: Queryable, owned: readonly number[]): Promise<number[]> {
  const { rows } = await db.query<{ id: number }>(
    `select id from shard s
      where id = any ($1::smallint[]) or $2 = any ($1) and not exists (
        select from coordinator c where c.id = s.owner and c.expires_at > clock_timestamp())`,
    [owned, DUTY_SHARD],
  );
  return rows.map(({ id }) => id);
}

/** A page of ids, including those of deleted monitors. */
export async function selectOwnMonitors(
  db: Queryable,
  shards: Shards,
  after: string,
  limit: number,
): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    `select id from monitor where id > $2 and ($1::smallint[] is null or shard = any ($1))
      order by id limit $3`,
    [shards, after, limit],
  );
  return rows.map(({ id }) => id);
}
