/**
 * Time accounting and the uptime figure. The coordinator signs the result; the verifier recomputes the figure and
 * checks each incident's downtime against its records.
 */
import {
  PPM,
  type UptimeFigure,
  type UptimePolicy,
  type UptimeTime,
  type Verdict,
} from '@trustmonitor/protocol';
import { intersection, lengthOf, outsideOf, timeWithin, total, type Span } from './spans.ts';
import type { IncidentSpan } from './incident-spans.ts';
import { measureTimeline, sortSpans } from './timeline.ts';

export type { Span };

export const UPTIME_POLICY: UptimePolicy = {
  downtime: 'proven-down',
  excluded: 'maintenance-unknown-and-unmeasured',
  holdIntervals: 2,
  rounding: 'down',
};

/** The span that a round's verdict covers. */
export interface VerdictSpan extends Span {
  readonly verdict: Verdict;
}

export interface IncidentTime {
  readonly downMs: number;
  readonly partialMs: number;
}

/** An incident's down and partial time by its records, within the period and outside `excluded`. */
export function incidentTime(
  incidentSpans: readonly IncidentSpan[],
  period: Span,
  excluded: readonly Span[] = [],
): IncidentTime {
  const sum = (verdict: IncidentSpan['verdict']): number =>
    timeWithin(
      incidentSpans.filter((incidentSpan) => incidentSpan.verdict === verdict),
      period,
      excluded,
    );
  return { downMs: sum('down'), partialMs: sum('partial') };
}

/** An incident's down and partial time by its rounds, within the period and outside `excluded`. */
export function measuredIncident(
  incidentSpans: readonly IncidentSpan[],
  period: Span,
  spans: readonly VerdictSpan[],
  excluded: readonly Span[] = [],
): IncidentTime {
  const timeline = sortSpans(spans);
  const times = incidentSpans.map(
    (one) => measureTimeline(timeline, excluded, intersection(one, period)).timeMs,
  );
  return {
    downMs: total(times.map(({ down }) => down)),
    partialMs: total(times.map(({ partial }) => partial)),
  };
}

/**
 * Assigns each millisecond of the period to one category. `excluded` maintenance takes precedence, and may overlap
 * itself or exceed the period. Neither `spans` nor incidents may overlap.
 */
export function accountTime(
  period: Span,
  incidents: readonly (readonly IncidentSpan[])[],
  spans: readonly VerdictSpan[],
  excluded: readonly Span[] = [],
): UptimeTime {
  const { timeMs, ...whole } = measureTimeline(sortSpans(spans), excluded, period);
  const { downMs } = measuredIncident(incidents.flat(), period, spans, excluded);
  return {
    upMs: timeMs.up,
    degradedMs: timeMs.degraded,
    partialMs: timeMs.partial,
    downMs,
    unconfirmedDownMs: timeMs.down - downMs,
    unknownMs: timeMs.unknown,
    unmeasuredMs: whole.unmeasuredMs - timeMs.unknown,
    maintenanceMs: whole.excludedMs,
  };
}

export function excludedMs(period: Span, excluded: readonly Span[]): number {
  return lengthOf(period) - total(outsideOf(period, excluded).map(lengthOf));
}

/** Milliseconds per verdict. */
export type MeasuredTime = Readonly<Record<Exclude<Verdict, 'unknown'>, number>>;

export interface Measured {
  readonly measuredMs: number;
  readonly badMs: number;
}

/** An SLO may count more verdicts than `down` as bad. */
export function measuredOf(
  time: MeasuredTime,
  bad: readonly (keyof MeasuredTime)[] = ['down'],
): Measured {
  const { up, degraded, partial, down } = time;
  return {
    measuredMs: up + degraded + partial + down,
    badMs: total(bad.map((verdict) => time[verdict])),
  };
}

/** From 0 to 1; null where nothing was measured. */
export function uptimeOf({ measuredMs, badMs }: Measured): number | null {
  return measuredMs === 0 ? null : (measuredMs - badMs) / measuredMs;
}

/** Exact: computed with integers of any size, and rounded once, to the lower part per million. */
export function figureOf(
  time: UptimeTime,
  { downtime }: Pick<UptimePolicy, 'downtime'> = UPTIME_POLICY,
): UptimeFigure {
  const { upMs, degradedMs, partialMs, unconfirmedDownMs } = time;
  const isAll = downtime !== 'incident-down';
  const { measuredMs: countedMs, badMs: downMs } = measuredOf({
    up: upMs + (isAll ? 0 : unconfirmedDownMs),
    degraded: degradedMs,
    partial: partialMs,
    down: time.downMs + (isAll ? unconfirmedDownMs : 0),
  });
  const ppm = (part: number, whole: number): number =>
    Number((BigInt(part) * BigInt(PPM)) / BigInt(whole));
  return {
    countedMs,
    downMs,
    availabilityPpm: countedMs === 0 ? null : ppm(countedMs - downMs, countedMs),
  };
}
