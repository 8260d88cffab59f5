/** What kinds of warning remember of monitors across restarts. */
import type { Queryable } from '../../platform/store/database.ts';

export interface StoredMemory {
  readonly monitor: string;
  readonly kind: string;
  readonly checkDigest: string;
  readonly memory: unknown;
}

export async function selectMemories(
  db: Queryable,
  monitors: readonly string[],
): Promise<StoredMemory[]> {
  const { rows } = await db.query<StoredMemory>(
    `select monitor, kind, check_digest as "checkDigest", memory from warning_memory
      where monitor = any($1::text[])`,
    [monitors],
  );
  return rows;
}

export async function upsertMemories(
  tx: Queryable,
  memories: readonly StoredMemory[],
): Promise<void> {
  if (memories.length === 0) return;
  await tx.query(
    `insert into warning_memory (monitor, kind, check_digest, memory)
     select monitor, kind, "checkDigest", coalesce(memory, 'null')
       from jsonb_to_recordset($1::jsonb) as m (monitor text, kind text, "checkDigest" text, memory jsonb)
     on conflict (monitor, kind) do update
       set check_digest = excluded.check_digest, memory = excluded.memory`,
    [JSON.stringify(memories)],
  );
}
