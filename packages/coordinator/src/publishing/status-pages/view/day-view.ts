/** A component's bar of days, and its uptime over them. Pure. */
import { measuredOf, uptimeOf } from '@trustmonitor/evidence';
import { DAY_MS } from '@trustmonitor/protocol';
import type { VerdictDay } from './verdict-days.ts';

export const DAYS = 90;

export interface DayView {
  /** Milliseconds since the epoch, at 00:00 UTC. */
  readonly atMs: number;
  /** The day's worst state; null without data. */
  readonly worst: 'operational' | 'degraded' | 'partial' | 'down' | null;
  readonly downMs: number;
  /** Another tool measured it, so it is not signed and not part of the uptime. */
  readonly isImported?: true;
}

export interface MeasuredDays {
  /** `DAYS` entries, ending today. */
  readonly days: readonly DayView[];
  /** Share of the measured time in which it was not down; null when nothing was measured. */
  readonly uptime: number | null;
  readonly measuredMs: number;
}

export function daysByMonitor(rows: readonly VerdictDay[]): Map<string, VerdictDay[]> {
  const byMonitor = new Map<string, VerdictDay[]>();
  for (const row of rows) {
    const known = byMonitor.get(row.monitor);
    if (known === undefined) byMonitor.set(row.monitor, [row]);
    else known.push(row);
  }
  return byMonitor;
}

export function daysOf(rows: readonly VerdictDay[], nowMs: number): MeasuredDays {
  const today = Math.floor(nowMs / DAY_MS) * DAY_MS;
  const byDay = new Map(
    rows.filter((row) => row.importedDown === undefined).map((row) => [row.day.getTime(), row]),
  );
  const imported = new Map(rows.map((row) => [row.day.getTime(), row.importedDown]));
  const sum = (of: (row: VerdictDay) => number): number =>
    rows.reduce((total, row) => total + of(row), 0);
  const measured = measuredOf({
    up: sum(({ up }) => up),
    degraded: sum(({ degraded }) => degraded),
    partial: sum(({ partial }) => partial),
    down: sum(({ down }) => down),
  });
  return {
    days: Array.from({ length: DAYS }, (_, i): DayView => {
      const atMs = today - (DAYS - 1 - i) * DAY_MS;
      const row = byDay.get(atMs);
      const [worst, share] = [row === undefined ? null : worstOfDay(row), imported.get(atMs)];
      if (worst !== null || share === undefined) return { atMs, worst, downMs: row?.down ?? 0 };
      return {
        atMs,
        worst: share > 0 ? 'down' : 'operational',
        downMs: Math.round(share * DAY_MS),
        isImported: true,
      };
    }),
    uptime: uptimeOf(measured),
    measuredMs: measured.measuredMs,
  };
}

function worstOfDay(row: VerdictDay): DayView['worst'] {
  if (measuredOf(row).measuredMs === 0) return null;
  if (row.down > 0) return 'down';
  if (row.partial > 0) return 'partial';
  return row.degraded > 0 ? 'degraded' : 'operational';
}
