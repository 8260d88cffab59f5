/** Finds the monitors whose uptime has to be measured to be known. */
import type { Span } from '@trustmonitor/evidence';
import { textArray } from '../../platform/store/arrays.ts';
import type { Queryable } from '../../platform/store/database.ts';

/**
 * Leaves out those that were up for some of the period, and never down. Their uptime is 1, unless maintenance or a gap in
 * the checks takes all of that time away.
 */
export async function selectNotAlwaysUp(
  db: Queryable,
  monitors: readonly string[],
  { fromMs, toMs }: Span,
): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    `select id from unnest($1::text[]) as id
      where (select bool_or(state in ('up', 'degraded', 'partial')) and not bool_or(state = 'down')
               from timeline
              where monitor = id and at_ms < $3::bigint
                and at_ms >= coalesce((select max(at_ms) from timeline where monitor = id and at_ms <= $2::bigint), 0)
            ) is not true`,
    [textArray(monitors), Math.floor(fromMs), Math.ceil(toMs)],
  );
  return rows.map(({ id }) => id);
}
