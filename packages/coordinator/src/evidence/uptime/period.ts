/** Validates the period of a report. */
import type { Span } from '@trustmonitor/evidence';
import { TrustMonitorError, formatTimestamp } from '@trustmonitor/protocol';
import { DAY_MS } from '../../store/partitions.ts';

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
export const keptFromMs = ({ nowMs, rawDays }: PeriodBounds): number =>
  (Math.floor(nowMs / DAY_MS) - rawDays) * DAY_MS;

/** Throws `input.invalid`, or `gone` if some of the period's rounds have expired. */
export function requirePeriod({ fromMs, toMs }: Span, bounds: PeriodBounds): void {
  if (fromMs >= toMs) throw invalid('/to', 'the period ends before it begins');
  if (toMs - fromMs > LONGEST_MS) throw invalid('/to', 'the period is longer than five years');
  if (toMs > bounds.nowMs - SETTLE_MS) {
    throw invalid('/to', `${formatTimestamp(toMs)} is in the future or too recent`, {
      hint: `A report covers the past: until ${formatTimestamp(bounds.nowMs - SETTLE_MS)} at most.`,
    });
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

const invalid = (
  where: string,
  message: string,
  details: { readonly hint?: string } = {},
): TrustMonitorError => new TrustMonitorError('input.invalid', message, { where, ...details });
