/** What remains of a day once its rounds have expired: its rollup, and for some days its spans. */
import type { DayTotals, Span, VerdictSpan } from '@trustmonitor/evidence';
import { DAY_MS, type Verdict } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import type { MeasuredRounds } from './spans-table.ts';

/** Stored by position: only append. */
const VERDICTS: readonly Verdict[] = ['up', 'degraded', 'partial', 'down', 'unknown'];
const TIMES = VERDICTS.map((verdict) => `${verdict}_ms`);

/** Monitors and days for which it matters when each verdict applied. `at` is SQL for the day's start. */
const eventfulOn = (at: string): string => `
  select monitor from incident
   where opened_at < ${at} + interval '24 hours' and (resolved_at is null or resolved_at > ${at})
  union all
  select unnest(monitors) from maintenance_occurrence
   where ends_at > ${at} and starts_at < ${at} + interval '24 hours'
     and definition ->> 'uptime' = 'excluded'`;

/** The monitors whose spans of that day are needed and not yet kept, with the time that its rollup has. */
export async function selectDaysToKeep(
  db: Queryable,
  dayMs: number,
): Promise<{ monitor: string; rolledUpMs: number }[]> {
  const { rows } = await db.query<{ monitor: string; rolledUpMs: number }>(
    `select e.monitor, coalesce(${TIMES.join(' + ')}, 0) as "rolledUpMs"
       from (select distinct monitor from (${eventfulOn('$1::timestamptz')}) as events) as e
       left join verdict_day d on d.monitor = e.monitor and d.at = $1
      where coalesce(greatest(${TIMES.join(', ')}), 0) < ${DAY_MS}
        and not exists (select from kept_day k where k.monitor = e.monitor and k.at = $1)`,
    [new Date(dayMs)],
  );
  return rows;
}

export async function insertKeptDay(
  db: Queryable,
  monitor: string,
  dayMs: number,
  { count, spans }: MeasuredRounds,
): Promise<void> {
  const packed = spans.flatMap(({ verdict, fromMs, toMs }) => [
    VERDICTS.indexOf(verdict),
    fromMs - dayMs,
    toMs - dayMs,
  ]);
  await db.query(
    'insert into kept_day (monitor, at, rounds, spans) values ($1, $2, $3, $4) on conflict do nothing',
    [monitor, new Date(dayMs), count, packed],
  );
}

/** By the start of their day. */
export async function selectKeptDays(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<Map<number, MeasuredRounds>> {
  const { rows } = await db.query<{ atMs: number; rounds: number; spans: number[] }>(
    `select ${epochMs('at')} as "atMs", rounds, spans from kept_day
      where monitor = $1 and at >= $2 and at < $3`,
    [monitor, new Date(fromMs), new Date(toMs)],
  );
  return new Map(
    rows.map(({ atMs, rounds, spans }) => [atMs, { count: rounds, spans: unpack(atMs, spans) }]),
  );
}

function unpack(dayMs: number, packed: readonly number[]): VerdictSpan[] {
  return Array.from({ length: packed.length / 3 }, (_, i) => {
    const [position = 0, from = 0, to = 0] = packed.slice(i * 3, i * 3 + 3);
    return { verdict: VERDICTS[position] ?? 'unknown', fromMs: dayMs + from, toMs: dayMs + to };
  });
}

export interface RolledUpDay extends DayTotals {
  readonly count: number;
  /** It had an incident or excluded maintenance. */
  readonly isEventful: boolean;
}

/** By the start of their day. */
export async function selectRolledUpDays(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<Map<number, RolledUpDay>> {
  const { rows } = await db.query<Omit<RolledUpDay, 'toMs'>>(
    `select ${epochMs('at')} as "fromMs", ${VERDICTS.join(' + ')} as count,
            json_build_object(${VERDICTS.map((one) => `'${one}', ${one}_ms`).join(', ')}) as "timeMs",
            exists (select from (${eventfulOn('d.at')}) as e where e.monitor = $1) as "isEventful"
       from verdict_day d where monitor = $1 and at >= $2 and at < $3`,
    [monitor, new Date(fromMs), new Date(toMs)],
  );
  return new Map(rows.map((day) => [day.fromMs, { ...day, toMs: day.fromMs + DAY_MS }]));
}

/** The starts of the days whose rollup has yet to be written, or written again. */
export async function selectDueDays(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<Set<number>> {
  const { rows } = await db.query<{ atMs: number }>(
    `select ${epochMs('at')} as "atMs" from rollup_due
      where level = 'day' and monitor = $1 and at >= $2 and at < $3`,
    [monitor, new Date(fromMs), new Date(toMs)],
  );
  return new Set(rows.map(({ atMs }) => atMs));
}
