/** The periods of reports. Those of monthly reports are calendar months in UTC. */
import type { Span } from '@trustmonitor/evidence';
import { TrustMonitorError, formatTimestamp, DAY_MS } from '@trustmonitor/protocol';
import { firstKeptMs } from '../../history/retention/drop-expired.ts';

/** A decision is committed within this time after its round closes. */
const SETTLE_MS = 3_000;

/** Five years: a longer one is a mistake. */
const LONGEST_MS = 5 * 366 * DAY_MS;

export interface PeriodBounds {
  readonly nowMs: number;
  /** How many days rounds are kept. */
  readonly rawDays: number;
  /** The monitor's creation, before which no rounds can be missing. */
  readonly createdAtMs: number;
}

/** Throws `input.invalid`, or `gone` if it begins or ends within a day whose rounds have expired. */
export function requirePeriod({ fromMs, toMs }: Span, bounds: PeriodBounds): void {
  if (fromMs >= toMs) throw invalidEnd('the period ends before it begins');
  if (toMs - fromMs > LONGEST_MS) throw invalidEnd('the period is longer than five years');
  if (toMs > bounds.nowMs - SETTLE_MS) {
    const hint = `A report covers the past: until ${formatTimestamp(bounds.nowMs - SETTLE_MS)} at most.`;
    throw invalidEnd(`${formatTimestamp(toMs)} is in the future or too recent`, hint);
  }
  const keptMs = firstKeptMs(bounds.nowMs, bounds.rawDays);
  for (const [where, ms] of [
    ['/from', fromMs],
    ['/to', toMs],
  ] as const) {
    if (ms % DAY_MS === 0 || ms >= keptMs || ms - (ms % DAY_MS) + DAY_MS <= bounds.createdAtMs)
      continue;
    const day = formatTimestamp(ms).slice(0, 10);
    throw new TrustMonitorError('gone', `the results of ${day} have expired`, {
      where,
      hint:
        `Report whole days (UTC), such as from ${day}: those are kept permanently, and results for ` +
        `${bounds.rawDays} days (TM_RETENTION_RAW_DAYS).`,
    });
  }
}

const invalidEnd = (message: string, hint?: string): TrustMonitorError =>
  new TrustMonitorError('input.invalid', message, { where: '/to', hint });

export function startOfMonth(ms: number, later = 0): number {
  const date = new Date(ms);
  return Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + later);
}

export const restOfMonth = (fromMs: number): Span => ({ fromMs, toMs: startOfMonth(fromMs, 1) });

export const isMonth = ({ fromMs, toMs }: Span): boolean =>
  fromMs === startOfMonth(fromMs) && toMs === startOfMonth(fromMs, 1);

/** `month` is such as `2026-01`. Of the running month, the part that has passed. */
export function periodOfMonth(month: string, nowMs: number): Span {
  const { fromMs, toMs } = restOfMonth(Date.parse(`${month}-01T00:00:00Z`));
  // Whole seconds, with time to spare for the clock of the coordinator that signs it.
  const settledMs = Math.floor((nowMs - 2 * SETTLE_MS) / 1_000) * 1_000;
  if (fromMs < settledMs) return { fromMs, toMs: Math.min(toMs, settledMs) };
  throw new TrustMonitorError('input.invalid', `${month} has not begun`, { where: '/month' });
}
