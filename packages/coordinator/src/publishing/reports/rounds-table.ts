/** How often a monitor was checked in a report's period. */
import { overlap, type Span } from '@trustmonitor/evidence';
import { DAY_MS, HOUR_MS, TrustMonitorError } from '@trustmonitor/protocol';
import { readRows } from '../../history/rollups/read.ts';
import { VERDICTS } from '../../platform/store/blocks/rollup-rows.ts';
import { selectPackedRounds } from '../../platform/store/rounds.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';

/** `rawFromMs` is the start of the first day whose rounds are kept. Throws `evidence.pending`. */
export async function countRounds(
  db: Queryable,
  monitor: string,
  period: Span,
  rawFromMs: number,
): Promise<number> {
  const days = await selectWholeDays(db, monitor, period);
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

/** The rounds of each day by its start; null while its rollup is due. */
async function selectWholeDays(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<Map<number, number | null>> {
  const { rows } = await db.query<{ atMs: number; rounds: number | null }>(
    `select ${epochMs('at')} as "atMs", rounds
       from (select 1 as precedence, monitor, at, up + degraded + partial + down + unknown as rounds from verdict_day
             union all select 2, monitor, at, null from rollup_due where level = 'day'
             union all select 3, monitor, at, rounds from kept_day) as days
      where monitor = $1 and at >= $2 and at <= $3 order by precedence`,
    [monitor, new Date(fromMs), new Date(toMs - DAY_MS)],
  );
  return new Map(rows.map(({ atMs, rounds }) => [atMs, rounds]));
}

/** The number of rounds that closed in the period. They are stored by their opening time. */
export async function selectRoundsWithin(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<number> {
  const { rows } = await db.query<{ id: string }>(
    `select id from round
      where monitor = $1 and closed_at >= $2 and closed_at < $3
        and id >= uuid7_floor($2::timestamptz - interval '2 days') and id < uuid7_floor($3::timestamptz)`,
    [monitor, new Date(fromMs), new Date(toMs)],
  );
  // After the rows, which may be packed meanwhile.
  const packed = await selectPackedRounds(db, monitor, {
    fromMs: fromMs - HOUR_MS,
    beforeMs: toMs,
  });
  const within = packed.filter(({ closedAtMs }) => closedAtMs >= fromMs && closedAtMs < toMs);
  return new Set([...rows, ...within].map(({ id }) => id)).size;
}
