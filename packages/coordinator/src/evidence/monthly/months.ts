/** The periods of monthly reports: calendar months in UTC. */
import type { Span } from '@trustmonitor/evidence';
import { keptFromMs, type PeriodBounds } from '../uptime/period.ts';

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
