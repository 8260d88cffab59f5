/**
 * A monitor's verdicts over any whole days, permanently. The daily rollup says how long each verdict applied, which
 * is all that a report needs of a quiet day. Of a day with an incident or maintenance it also needs to know when,
 * so the spans of those days are kept before their rounds are dropped.
 */
import type { DayTotals, Span } from '@trustmonitor/evidence';
import { DAY_MS, TrustMonitorError } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import {
  insertKeptDay,
  selectDaysToKeep,
  selectDueDays,
  selectKeptDays,
  selectRolledUpDays,
} from './days-table.ts';
import { measureRounds, type MeasuredRounds } from './spans-table.ts';

/** Call before the rounds of these days are dropped. A day's last verdict reaches into the next, so that is kept too. */
export async function keepDays(db: Queryable, expiring: readonly number[]): Promise<void> {
  for (const day of new Set(expiring.flatMap((one) => [one, one + 1]))) {
    const fromMs = day * DAY_MS;
    for (const { monitor, rolledUpMs } of await selectDaysToKeep(db, fromMs)) {
      const measured = await measureRounds(db, monitor, { fromMs, toMs: fromMs + DAY_MS });
      const measuredMs = measured.spans.reduce((sum, span) => sum + span.toMs - span.fromMs, 0);
      // With less, some of its rounds are already gone.
      if (measuredMs >= rolledUpMs) await insertKeptDay(db, monitor, fromMs, measured);
    }
  }
}

export interface Verdicts extends MeasuredRounds {
  /** The days that `spans` leave out. */
  readonly totals: readonly DayTotals[];
}

/** `rawFromMs` is the start of the first day whose rounds are kept. Throws `evidence.pending`. */
export async function readVerdicts(
  db: Queryable,
  monitor: string,
  period: Span,
  rawFromMs: number,
): Promise<Verdicts> {
  const whole = { ...period, toMs: period.toMs - DAY_MS + 1 };
  const due = await selectDueDays(db, monitor, whole);
  const kept = await selectKeptDays(db, monitor, whole);
  const rolledUp = await selectRolledUpDays(db, monitor, whole);
  const parts: MeasuredRounds[] = [];
  const totals: DayTotals[] = [];
  for (const day of daysOf(period)) {
    const { fromMs } = day;
    const [spans, rollup] = [kept.get(fromMs), rolledUp.get(fromMs)];
    if (spans !== undefined) parts.push(spans);
    else if (due.has(fromMs) && fromMs < rawFromMs) throw notRolledUp();
    else if (rollup && !due.has(fromMs) && (!rollup.isEventful || fromMs <= rawFromMs)) {
      totals.push(rollup);
      parts.push({ count: rollup.count, spans: [] });
    } else parts.push(await measureRounds(db, monitor, day));
  }
  const count = parts.reduce((sum, part) => sum + part.count, 0);
  return { count, spans: parts.flatMap(({ spans }) => spans), totals };
}

/** The first and the last may be parts of a day. */
function daysOf({ fromMs, toMs }: Span): Span[] {
  const first = Math.floor(fromMs / DAY_MS);
  return Array.from({ length: Math.ceil(toMs / DAY_MS) - first }, (_, i) => ({
    fromMs: Math.max((first + i) * DAY_MS, fromMs),
    toMs: Math.min((first + i + 1) * DAY_MS, toMs),
  }));
}

const notRolledUp = (): TrustMonitorError =>
  new TrustMonitorError('evidence.pending', 'some days of this period are still being rolled up', {
    hint: 'Retry in a few minutes.',
  });
