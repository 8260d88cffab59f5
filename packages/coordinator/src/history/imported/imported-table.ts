/** Daily totals from other tools, one row for each monitor. */
import type { ImportedDay, ImportedHistoryInput } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

export interface StoredHistory {
  readonly monitor: string;
  readonly source: string;
  readonly importedAt: Date;
  readonly days: ImportedDay[];
}

/** `from`: the first day that is wanted, such as 2026-01-31. */
export async function selectImportedHistory(
  db: Queryable,
  monitors: readonly string[],
  from = '',
): Promise<StoredHistory[]> {
  const { rows } = await db.query<StoredHistory>(
    `select monitor, source, imported_at as "importedAt",
            jsonb_path_query_array(days, '$[*] ? (@.day >= $from)', jsonb_build_object('from', $2::text)) as days
       from imported_history where monitor = any($1::text[])`,
    [monitors, from],
  );
  return rows;
}

export async function upsertImportedHistory(
  db: Queryable,
  monitor: string,
  { source, days }: ImportedHistoryInput,
): Promise<void> {
  await db.query(
    `insert into imported_history (monitor, source, days) values ($1, $2, $3::jsonb)
     on conflict (monitor) do update set source = $2, days = $3::jsonb, imported_at = $now`,
    [monitor, source, JSON.stringify(days)],
  );
}

export async function deleteImportedHistory(db: Queryable, monitor: string): Promise<void> {
  await db.query('delete from imported_history where monitor = $1', [monitor]);
}
