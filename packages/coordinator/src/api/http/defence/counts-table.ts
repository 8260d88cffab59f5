/** Request counts by window, caller and coordinator. Unlogged: they are useless after a crash. */
import type { Queryable } from '../../../platform/store/database.ts';

/** Writes this coordinator's counts, and returns those of the others for the same callers. */
export async function exchangeCounts(
  db: Queryable,
  coordinator: string,
  window: number,
  counts: readonly (readonly [subject: string, count: number])[],
): Promise<Map<string, number>> {
  const subjects = counts.map(([subject]) => subject);
  const { rows } = await db.query<{ subject: string; count: number }>(
    `with old as (delete from request_count where time_window < $2 - 1),
     written as (
       insert into request_count (time_window, subject, coordinator, count)
       select $2, subject, $1, count from unnest($3::text[], $4::int[]) as c (subject, count)
       on conflict (time_window, subject, coordinator) do update set count = excluded.count)
     select subject, sum(count)::int as count from request_count
      where time_window = $2 and coordinator <> $1 and subject = any($3::text[]) group by subject`,
    [coordinator, window, subjects, counts.map(([, count]) => count)],
  );
  return new Map(rows.map(({ subject, count }) => [subject, count]));
}
