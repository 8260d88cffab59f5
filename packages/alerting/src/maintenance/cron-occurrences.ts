/** The occurrences of a maintenance schedule. A duration is elapsed time, and an end time follows the clocks. */
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  parseTimestamp,
  type MaintenanceSchedule,
} from '@trustmonitor/protocol';
import { CRON_HINT, nextRun, refused, requireRuns } from '../cron.ts';
import { instantOf, minutesOf, wallTimeOf } from '../wall-time.ts';

type Recurring = Extract<MaintenanceSchedule, { type: 'cron' }>;

export interface Occurrence {
  /** Milliseconds since the epoch. */
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Each occurrence is a leaf of the log; a month of the most frequent fits into one report. */
const LEAST_GAP_MS = 3_600_000;
/** Covers more than a day of an hourly schedule. */
const GAPS_CHECKED = 48;

/** Occurrences that begin at `fromMs` or later and before `toMs`, in order. */
export function occurrencesFrom(
  schedule: MaintenanceSchedule,
  fromMs: number,
  toMs: number,
): Occurrence[] {
  if (schedule.type === 'once') {
    const only = { fromMs: parseTimestamp(schedule.from), untilMs: parseTimestamp(schedule.until) };
    return only.fromMs >= fromMs && only.fromMs < toMs ? [only] : [];
  }
  const found: Occurrence[] = [];
  // `nextRun` returns a time at least a second after its argument.
  let next = nextRun(schedule, fromMs - 1_000);
  while (next !== null && next < toMs) {
    const untilMs = findEnd(schedule, next);
    // The clocks may skip a whole occurrence.
    if (next >= fromMs && untilMs > next) found.push({ fromMs: next, untilMs });
    next = nextRun(schedule, next);
  }
  return found;
}

function findEnd({ durationMs, endTime, timezone }: Recurring, startMs: number): number {
  if (endTime === undefined) return startMs + durationMs;
  const midnightMs = Math.floor(wallTimeOf(startMs, timezone) / DAY_MS) * DAY_MS;
  const endMs = minutesOf(endTime) * MINUTE_MS;
  const isOvernight = durationMs > endMs;
  return instantOf(midnightMs + (isOvernight ? DAY_MS : 0) + endMs, timezone);
}

/** No occurrence lasts longer, even when the clocks go back. */
export const longestOccurrenceMs = ({ durationMs, endTime }: Recurring): number =>
  durationMs + (endTime === undefined ? 0 : HOUR_MS);

/** When a recurring window begins next, later than `nowMs`; null for never. */
export function nextOccurrence(schedule: Recurring, nowMs: number): number | null {
  return nextRun(schedule, nowMs);
}

/** Throws `input.invalid` for a schedule that is malformed, never fires, or fires too often. */
export function requireSchedule(schedule: MaintenanceSchedule, nowMs: number): void {
  if (schedule.type === 'once') return;
  const runs = requireRuns(schedule, nowMs, { count: GAPS_CHECKED });
  for (const [i, run] of runs.slice(1).entries()) {
    if (run - (runs[i] ?? run) >= LEAST_GAP_MS) continue;
    throw refused('/cron', `"${schedule.cron}" fires more than once an hour`, CRON_HINT);
  }
}
