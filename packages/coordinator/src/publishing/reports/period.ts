/** The periods of reports. Those of monthly reports are calendar months, in UTC or in a time zone. */
import { instantOf, wallTimeOf } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { TrustMonitorError, formatTimestamp, DAY_MS, HOUR_MS } from '@trustmonitor/protocol';
import { firstKeptMs } from '../../history/retention/drop-expired.ts';

/** A decision is committed within this time after its round closes. */
const SETTLE_MS = 3_000;

/** Five years: a longer one is a mistake. */
const LONGEST_MS = 5 * 366 * DAY_MS;

/** Every zone's offset is a multiple of this, within these bounds. */
const OFFSET = { stepMs: HOUR_MS / 4, leastMs: -12 * HOUR_MS, mostMs: 14 * HOUR_MS };

export interface PeriodBounds {
  readonly nowMs: number;
  /** How many days rounds are kept. */
  readonly rawDays: number;
  /** The same for their counts by the hour. */
  readonly hourDays: number;
  /** The monitor's creation, before which no rounds can be missing. */
  readonly createdAtMs: number;
}

/** Throws `input.invalid`, or `gone` if it begins or ends within a day of which too little is kept. */
export function requirePeriod({ fromMs, toMs }: Span, bounds: PeriodBounds): void {
  if (fromMs >= toMs) throw invalidEnd('the period ends before it begins');
  if (toMs - fromMs > LONGEST_MS) throw invalidEnd('the period is longer than five years');
  if (toMs > bounds.nowMs - SETTLE_MS) {
    const hint = `A report covers the past: until ${formatTimestamp(bounds.nowMs - SETTLE_MS)} at most.`;
    throw invalidEnd(`${formatTimestamp(toMs)} is in the future or too recent`, hint);
  }
  const { nowMs, rawDays, hourDays } = bounds;
  for (const [where, ms] of [
    ['/from', fromMs],
    ['/to', toMs],
  ] as const) {
    // The timeline is permanent, so a zone's midnight needs only the number of checks around it.
    const keptMs = firstKeptMs(nowMs, Math.max(rawDays, ms % OFFSET.stepMs === 0 ? hourDays : 0));
    if (ms % DAY_MS === 0 || ms >= keptMs || ms - (ms % DAY_MS) + DAY_MS <= bounds.createdAtMs)
      continue;
    const day = formatTimestamp(ms).slice(0, 10);
    throw new TrustMonitorError('gone', `the results of ${day} have expired`, {
      where,
      hint:
        `Report in UTC, and whole days, such as from ${day}: those are kept permanently. Other time zones ` +
        `reach back ${hourDays} days (TM_RETENTION_HOUR_DAYS), and any other time ${rawDays} days (TM_RETENTION_RAW_DAYS).`,
    });
  }
}

const invalidEnd = (message: string, hint?: string): TrustMonitorError =>
  new TrustMonitorError('input.invalid', message, { where: '/to', hint });

export function startOfMonth(ms: number, later = 0): number {
  const date = new Date(ms);
  return Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + later);
}

/** From a time on the zone's clocks. */
export const restOfMonth = (wallMs: number, timezone?: string): Span =>
  timezone === undefined
    ? { fromMs: wallMs, toMs: startOfMonth(wallMs, 1) }
    : { fromMs: instantOf(wallMs, timezone), toMs: instantOf(startOfMonth(wallMs, 1), timezone) };

/** The start of the running month, on the zone's clocks. */
export const startOfMonthIn = (nowMs: number, timezone?: string): number =>
  startOfMonth(timezone === undefined ? nowMs : wallTimeOf(nowMs, timezone));

/** Without a zone: whether it is a calendar month in any. */
export function isMonth({ fromMs, toMs }: Span, timezone?: string): boolean {
  const wallMs = startOfMonth(fromMs + DAY_MS);
  if (timezone !== undefined) {
    const month = restOfMonth(wallMs, timezone);
    return month.fromMs === fromMs && month.toMs === toMs;
  }
  const [first, last] = [wallMs - fromMs, startOfMonth(wallMs, 1) - toMs];
  const isOffset = (ms: number): boolean =>
    ms % OFFSET.stepMs === 0 && ms >= OFFSET.leastMs && ms <= OFFSET.mostMs;
  // The clocks may change within the month.
  return isOffset(first) && isOffset(last) && Math.abs(first - last) <= HOUR_MS;
}

/** `month` is such as `2026-01`. Of the running month, the part that has passed. */
export function periodOfMonth(month: string, nowMs: number, timezone?: string): Span {
  const { fromMs, toMs } = restOfMonth(Date.parse(`${month}-01T00:00:00Z`), timezone);
  // Whole seconds, with time to spare for the clock of the coordinator that signs it.
  const settledMs = Math.floor((nowMs - 2 * SETTLE_MS) / 1_000) * 1_000;
  if (fromMs < settledMs) return { fromMs, toMs: Math.min(toMs, settledMs) };
  throw new TrustMonitorError('input.invalid', `${month} has not begun`, { where: '/month' });
}
