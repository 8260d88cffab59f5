/** A component's bars over a period, and its uptime over them. Pure. */
import { availabilityOf, intersection, type Availability, type Span } from '@trustmonitor/evidence';
import {
  DAY_MS,
  type ImportedDay,
  type BadgePeriod,
  type Qualifiers,
} from '@trustmonitor/protocol';
import { VERDICTS } from '../../../history/timeline/tally.ts';
import { findDay, findDayStartMs } from './zone.ts';

/** How long incidents stay on a page, and its period unless `days` sets another. */
export const DAYS = 90;

const WEEKS = 52;

/** A day, or a week of a year. Both ends are at midnight in the page's zone. */
export interface BarView extends Span {
  /** Its worst state; null without data. */
  readonly worst: 'operational' | 'degraded' | 'partial' | 'down' | null;
  readonly downMs: number;
  /** Another tool measured it, so it is not signed and not part of the uptime. */
  readonly isImported?: true;
}

export interface MeasuredDays extends Qualifiers {
  /** The last one ends with today. */
  readonly bars: readonly BarView[];
  /** Over exactly the period's days up to now, as in the console; null when nothing was measured. */
  readonly uptime: number | null;
  readonly measuredMs: number;
}

/** Oldest first. A year has weeks, since a day would be thinner than a pixel; the first of them has eight days. */
export function listBars(period: BadgePeriod, nowMs: number, zone?: string): Span[] {
  const end = findDay(nowMs, zone) + 1;
  const [length, days] = period === 365 ? [WEEKS, 7] : [period, 1];
  return Array.from({ length }, (_, i) => ({
    fromMs: findDayStartMs(end - (i === 0 ? period : (length - i) * days), zone),
    toMs: findDayStartMs(end - (length - i - 1) * days, zone),
  }));
}

/** Returns a `measure` to which all time outside the spans is not measured. */
export const measureWithin =
  (spans: readonly Span[], measure: (part: Span) => Availability) =>
  (part: Span): Availability => {
    const timeMs = { up: 0, degraded: 0, partial: 0, down: 0, unknown: 0 };
    let excludedMs = 0;
    for (const within of spans.map((span) => intersection(span, part))) {
      if (within.fromMs >= within.toMs) continue;
      const own = measure(within);
      for (const verdict of VERDICTS) timeMs[verdict] += own.timeMs[verdict];
      excludedMs += own.excludedMs;
    }
    return availabilityOf(timeMs, part, excludedMs);
  };

export function measureDays(
  measure: (part: Span) => Availability,
  imported: readonly ImportedDay[],
  nowMs: number,
  period: BadgePeriod = DAYS,
  zone?: string,
): MeasuredDays {
  const others = imported.flatMap(({ day, up, down }) =>
    up + down === 0
      ? []
      : {
          atMs: findDayStartMs(Date.parse(day) / DAY_MS, zone),
          downMs: (down / (up + down)) * DAY_MS,
        },
  );
  const { uptime, measuredMs } = measure({ fromMs: nowMs - period * DAY_MS, toMs: nowMs });
  const bars = listBars(period, nowMs, zone).map(({ fromMs, toMs }): BarView => {
    const own = measure({ fromMs, toMs });
    const theirs = others.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
    const downMs = Math.ceil(theirs.reduce((sum, day) => sum + day.downMs, 0));
    // In the week of a move, good days here must not hide an outage that the other tool measured.
    const isHidden = downMs > 0 && own.downMs === 0 && own.unmeasuredMs >= DAY_MS;
    if (theirs.length === 0 || (own.measuredMs > 0 && !isHidden))
      return { fromMs, toMs, worst: findWorst(own), downMs: own.downMs };
    return { fromMs, toMs, worst: downMs > 0 ? 'down' : 'operational', downMs, isImported: true };
  });
  return { bars, uptime, measuredMs };
}

function findWorst({ measuredMs, timeMs }: Availability): BarView['worst'] {
  if (measuredMs === 0) return null;
  if (timeMs.down > 0) return 'down';
  if (timeMs.partial > 0) return 'partial';
  return timeMs.degraded > 0 ? 'degraded' : 'operational';
}

/** For a composite, whose customers do not notice the loss of a spare. */
export const withoutDegraded = (measured: MeasuredDays): MeasuredDays => ({
  ...measured,
  bars: measured.bars.map((bar) =>
    bar.worst === 'degraded' ? { ...bar, worst: 'operational' } : bar,
  ),
});

/** So much of the period is missing that its name would overstate the figure. */
export const isShort = ({ measuredMs }: MeasuredDays, period: BadgePeriod): boolean =>
  measuredMs < 0.9 * period * DAY_MS;
