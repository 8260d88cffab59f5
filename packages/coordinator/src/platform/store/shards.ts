import type { Queryable } from './database.ts';

/** Shards are numbered from 0 without gaps, and never removed. */
export async function selectShardCount(db: Queryable): Promise<number> {
  const { rows } = await db.query<{ count: number }>('select count(*)::int as count from shard');
  return rows[0]?.count ?? 0;
}
