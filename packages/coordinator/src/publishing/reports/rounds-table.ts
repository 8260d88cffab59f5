/** How often a monitor was checked in a report's period. */
import { overlap, type Span } from '@trustmonitor/evidence';
import { DAY_MS, HOUR_MS, TrustMonitorError } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { readRows, selectRoundsByDay, VERDICTS } from '../../platform/store/rollups/index.ts';
import { selectRounds } from '../../platform/store/rounds/index.ts';

/** `rawFromMs` is the start of the first day whose rounds are kept. Throws `evidence.pending`. */
export async function countRounds(
  db: Queryable,
  monitor: string,
  period: Span,
  rawFromMs: number,
): Promise<number> {
  const days = await selectRoundsByDay(db, monitor, period.fromMs, period.toMs - DAY_MS);
  let count = 0;
  for (let { fromMs } = period; fromMs < period.toMs;) {
    const toMs = Math.min(period.toMs, (Math.floor(fromMs / DAY_MS) + 1) * DAY_MS);
    if (days.get(fromMs) === null && fromMs < rawFromMs) {
      throw new TrustMonitorError(
        'evidence.pending',
        'some days of this period are still being rolled up',
        {
          hint: 'Retry in a few minutes.',
        },
      );
    }
    const isExpiredPart = toMs <= rawFromMs && toMs - fromMs < DAY_MS;
    const read = isExpiredPart ? countByHours : selectRoundsWithin;
    count += days.get(fromMs) ?? (await read(db, monitor, { fromMs, toMs }));
    fromMs = toMs;
  }
  return count;
}

/** An hour that a zone's midnight divides counts in proportion. */
async function countByHours(db: Queryable, monitor: string, part: Span): Promise<number> {
  const fromMs = Math.floor(part.fromMs / HOUR_MS) * HOUR_MS;
  const toMs = Math.ceil(part.toMs / HOUR_MS) * HOUR_MS;
  const { verdicts } = await readRows(db, { monitor, level: 'hour', fromMs, toMs });
  const counts = verdicts.map((row) => {
    const hourMs = row.atMs - (row.atMs % HOUR_MS);
    const share = overlap({ fromMs: hourMs, toMs: hourMs + HOUR_MS }, part) / HOUR_MS;
    return share * VERDICTS.reduce((sum, verdict) => sum + row[verdict], 0);
  });
  return Math.round(counts.reduce((sum, count) => sum + count, 0));
}

/** The number of rounds that closed in the period. They last less than an hour. */
export async function selectRoundsWithin(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<number> {
  const rounds = await selectRounds(db, monitor, { fromMs: fromMs - HOUR_MS, beforeMs: toMs });
  return rounds.filter(({ closedAtMs }) => closedAtMs >= fromMs && closedAtMs < toMs).length;
}
