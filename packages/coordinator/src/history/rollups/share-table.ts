/**
 * Which coordinator rolls up and packs which monitors: the one that holds their shard.
 *
 * That only spreads the work. Locks keep it correct while two coordinators take the same monitor for
 * theirs, as during a takeover or a split.
 */
import { DUTY_SHARD, shardOf } from '@trustmonitor/protocol';
import { lockByNumbers } from '../../platform/store/advisory-locks.ts';
import type { Queryable } from '../../platform/store/database.ts';

/** Null for all of them. */
export type Shards = readonly number[] | null;

/** Part of the locks' identity, so it never changes. Up to this many shards share no lock. */
const LOCKS = 64;

/** SQL: whether a monitor is in the shards of a parameter. One that does not exist goes with the duties. */
export const isOwn = (monitor: string, shards: string): string =>
  `(${shards}::smallint[] is null
    or coalesce((select shard from monitor where id = ${monitor}), ${DUTY_SHARD}) = any (${shards}))`;

/** Once in a transaction, before it reads what it will rewrite of these monitors' history. */
export async function lockMonitors(tx: Queryable, monitors: readonly string[]): Promise<void> {
  const numbers = new Set(monitors.map((monitor) => shardOf(monitor, LOCKS)));
  await lockByNumbers(tx, 'monitorHistory', [...numbers]);
}

export interface Share {
  readonly shards: readonly number[];
  /** False while a coordinator of an earlier release runs, which could not read what is packed now. */
  readonly isUpgraded: boolean;
}

/** The holder of the duties also takes the shards that nobody else works on. */
export async function selectShare(db: Queryable, held: readonly number[]): Promise<Share> {
  const { rows } = await db.query<Share>(
    `with live as (select * from coordinator where expires_at > clock_timestamp())
     select array(select id from shard s
                   where id = any ($1::smallint[]) or ${DUTY_SHARD} = any ($1) and not exists (
                     select from live where live.id = s.owner and shares_history)) as shards,
            not exists (select from live where not (shares_history and reads_binary and reads_journal and reads_sheets)) as "isUpgraded"`,
    [held],
  );
  return rows[0] ?? { shards: held, isUpgraded: false };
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
