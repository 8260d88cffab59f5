/**
 * Time accounting and the uptime figure. The coordinator signs the result; the verifier recomputes the figure and
 * checks that no incident was down for longer than it lasted.
 */
import {
  PPM,
  type UptimeFigure,
  type UptimePolicy,
  type UptimeTime,
  type Verdict,
} from '@trustmonitor/protocol';
import type { Standing } from './standing.ts';

export const UPTIME_POLICY: UptimePolicy = {
  downtime: 'measured-down',
  excluded: 'maintenance-unknown-and-unmeasured',
  holdIntervals: 2,
  rounding: 'down',
};

/** From `fromMs` up to, not including, `toMs`; milliseconds since the epoch. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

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
  standings: readonly Standing[],
  period: Span,
  excluded: readonly Span[] = [],
): IncidentTime {
  const parts = outsideOf(period, excluded);
  const sum = (verdict: Standing['verdict']): number =>
    total(
      standings
        .filter((standing) => standing.verdict === verdict)
        .flatMap((standing) => parts.map((part) => overlap(standing, part))),
    );
  return { downMs: sum('down'), partialMs: sum('partial') };
}

/** An incident's down and partial time by its rounds, within the period and outside `excluded`. */
export function measuredIncident(
  standings: readonly Standing[],
  period: Span,
  spans: readonly VerdictSpan[],
  excluded: readonly Span[] = [],
): IncidentTime {
  const inside = outsideOf(period, excluded).flatMap((part) =>
    standings.map((standing) => intersection(standing, part)),
  );
  return { downMs: timeAt('down', spans, inside), partialMs: timeAt('partial', spans, inside) };
}

/**
 * Assigns each millisecond of the period to one category. `excluded` maintenance takes precedence, and may overlap
 * itself or exceed the period. Neither `spans` nor incidents may overlap.
 */
export function accountTime(
  period: Span,
  incidents: readonly (readonly Standing[])[],
  spans: readonly VerdictSpan[],
  excluded: readonly Span[] = [],
): UptimeTime {
  const parts = outsideOf(period, excluded);
  const time = (verdict: Verdict): number => timeAt(verdict, spans, parts);
  const confirmed = incidents.map((one) => measuredIncident(one, period, spans, excluded));
  const downMs = total(confirmed.map((one) => one.downMs));
  const known = {
    upMs: time('up'),
    degradedMs: time('degraded'),
    partialMs: time('partial'),
    downMs,
    unconfirmedDownMs: time('down') - downMs,
    unknownMs: time('unknown'),
  };
  const unmeasuredMs = total(parts.map(lengthOf)) - total(Object.values(known));
  return { ...known, unmeasuredMs, maintenanceMs: excludedMs(period, excluded) };
}

function timeAt(verdict: Verdict, spans: readonly VerdictSpan[], parts: readonly Span[]): number {
  const matching = spans.filter((span) => span.verdict === verdict);
  return total(matching.flatMap((span) => parts.map((part) => overlap(span, part))));
}

export function excludedMs(period: Span, excluded: readonly Span[]): number {
  return lengthOf(period) - total(outsideOf(period, excluded).map(lengthOf));
}

/** The period minus the excluded spans, in order. */
function outsideOf(period: Span, excluded: readonly Span[]): Span[] {
  const left: Span[] = [];
  let { fromMs } = period;
  for (const span of excluded.toSorted((a, b) => a.fromMs - b.fromMs)) {
    if (span.fromMs > fromMs) left.push({ fromMs, toMs: Math.min(span.fromMs, period.toMs) });
    fromMs = Math.max(fromMs, span.toMs);
    if (fromMs >= period.toMs) break;
  }
  if (fromMs < period.toMs) left.push({ fromMs, toMs: period.toMs });
  return left.filter((span) => lengthOf(span) > 0);
}

/** Milliseconds per verdict. */
export type MeasuredTime = Readonly<Record<Exclude<Verdict, 'unknown'>, number>>;

export interface Measured {
  readonly measuredMs: number;
  readonly badMs: number;
}

/**
 * Defines uptime for the API, console, status pages, SLOs and reports: the share of measured time that was not bad.
 * An SLO may count more verdicts than `down` as bad.
 */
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
  const isAll = downtime === 'measured-down';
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

const intersection = (a: Span, b: Span): Span => ({
  fromMs: Math.max(a.fromMs, b.fromMs),
  toMs: Math.min(a.toMs, b.toMs),
});

const lengthOf = ({ fromMs, toMs }: Span): number => Math.max(toMs - fromMs, 0);

const overlap = (a: Span, b: Span): number => lengthOf(intersection(a, b));

const total = (parts: readonly number[]): number => parts.reduce((sum, part) => sum + part, 0);
