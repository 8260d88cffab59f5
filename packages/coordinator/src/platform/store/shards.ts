import { DUTY_SHARD } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';

/** Null for all of them. */
export type Shards = readonly number[] | null;

/** SQL: whether a monitor is in the shards of a parameter. One that does not exist goes with the duties. */
export const isOwn = (monitor: string, shards: string): string =>
  `(${shards}::smallint[] is null
    or coalesce((select shard from monitor where id = ${monitor}), ${DUTY_SHARD}) = any (${shards}))`;

/** Shards are numbered from 0 without gaps, and never removed. */
export async function selectShardCount(db: Queryable): Promise<number> {
  const { rows } = await db.query<{ count: number }>('select count(*)::int as count from shard');
  return rows[0]?.count ?? 0;
}
