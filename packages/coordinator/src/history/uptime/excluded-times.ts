/**
 * The time that maintenance with `uptime: excluded` removes from uptime figures: from its start or
 * its announcement, whichever is later, to its end. An outage that had already begun still counts.
 * Only whole minutes are removed, the resolution of the figures.
 *
 * A signed report must prove this to outsiders, so it excludes time only from when witnesses saw
 * the announcement, a few seconds later (`maintenance.ts`).
 */
import { MINUTE_MS } from '@trustmonitor/protocol';
import type { Span } from '@trustmonitor/evidence';
import type { Queryable } from '../../platform/store/database.ts';
import { selectExcludedTimes, type ExcludedTime } from '../maintenance/occurrences-table.ts';

/** Clipped to the span, with overlaps merged. */
export async function excludedTimes(
  db: Queryable,
  monitors: readonly string[],
  { fromMs, toMs }: Span,
): Promise<ExcludedTime[]> {
  const found = await selectExcludedTimes(db, monitors, { fromMs, toMs });
  return found
    .map(({ monitor, ...span }) => ({
      monitor,
      fromMs: Math.max(fromMs, Math.ceil(span.fromMs / MINUTE_MS) * MINUTE_MS),
      toMs: Math.min(toMs, Math.floor(span.toMs / MINUTE_MS) * MINUTE_MS),
    }))
    .filter((span) => span.fromMs < span.toMs);
}
