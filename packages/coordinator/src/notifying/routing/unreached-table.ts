/** The counts of alerts that reached nobody, by `monitors/ID` and `slos/ID`. */
import type { Queryable } from '../../platform/store/database.ts';

export async function insertUnreached(tx: Queryable, subjects: readonly string[]): Promise<void> {
  if (subjects.length === 0) return;
  await tx.query(
    `insert into unreached_alert as known (subject, count)
     select subject, count(*) from unnest($1::text[]) as given (subject) group by subject
     on conflict (subject) do update set count = known.count + excluded.count`,
    [subjects],
  );
}

export async function selectUnreached(db: Queryable): Promise<Map<string, number>> {
  const { rows } = await db.query<{ subject: string; count: number }>(
    'select subject, count from unreached_alert order by subject',
  );
  return new Map(rows.map(({ subject, count }) => [subject, count]));
}

/** Skips the rows that the router holds, so that the two cannot deadlock. */
export async function deleteUnreached(db: Queryable, subjects: readonly string[]): Promise<void> {
  if (subjects.length === 0) return;
  await db.query(
    `delete from unreached_alert where subject in (
       select subject from unreached_alert where subject = any($1::text[]) for update skip locked)`,
    [subjects],
  );
}
