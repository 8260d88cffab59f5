/** The periods of reports. Those of monthly reports are calendar months in UTC. */
import type { Span } from '@trustmonitor/evidence';
import { TrustMonitorError, formatTimestamp, DAY_MS } from '@trustmonitor/protocol';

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

/** The beginning of the first day whose rounds are all kept. */
const keptFromMs = ({ nowMs, rawDays }: PeriodBounds): number =>
  (Math.floor(nowMs / DAY_MS) - rawDays) * DAY_MS;

/** Throws `input.invalid`, or `gone` if some of the period's rounds have expired. */
export function requirePeriod({ fromMs, toMs }: Span, bounds: PeriodBounds): void {
  if (fromMs >= toMs) throw invalidEnd('the period ends before it begins');
  if (toMs - fromMs > LONGEST_MS) throw invalidEnd('the period is longer than five years');
  if (toMs > bounds.nowMs - SETTLE_MS) {
    const hint = `A report covers the past: until ${formatTimestamp(bounds.nowMs - SETTLE_MS)} at most.`;
    throw invalidEnd(`${formatTimestamp(toMs)} is in the future or too recent`, hint);
  }
  if (Math.max(fromMs, bounds.createdAtMs) < keptFromMs(bounds)) {
    throw new TrustMonitorError('gone', 'some results of this period have expired', {
      where: '/from',
      hint:
        `They are kept for ${bounds.rawDays} days (TM_RETENTION_RAW_DAYS): since ` +
        `${formatTimestamp(keptFromMs(bounds))}. \`trustmonitor sla set\` signs each month in time.`,
    });
  }
}

const invalidEnd = (message: string, hint?: string): TrustMonitorError =>
  new TrustMonitorError('input.invalid', message, { where: '/to', hint });

function startOfMonth(ms: number, later = 0): number {
  const date = new Date(ms);
  return Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + later);
}

export const restOfMonth = (fromMs: number): Span => ({ fromMs, toMs: startOfMonth(fromMs, 1) });

/** The first report covers this month, or the part whose rounds are still retained. */
export function firstReportFromMs(bounds: PeriodBounds): number {
  const monthMs = startOfMonth(bounds.nowMs);
  const keptMs = keptFromMs(bounds);
  return Math.max(monthMs, bounds.createdAtMs) < keptMs ? keptMs : monthMs;
}
