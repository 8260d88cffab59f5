/** Lays a signed report's downtime out over its days and outages, by the rules that gave its figure. */
import {
  excludedIn,
  intersection,
  listUnobserved,
  measureTimeline,
  outsideOf,
  overruleTimeline,
  periodIn,
  sortSpans,
  sumUnobserved,
  unobservedIn,
  cutOut,
  type Availability,
  type Span,
  type Timeline,
  type VerdictSpan,
} from '@trustmonitor/evidence';
import type { UnsignedPart, Uuid7 } from '@trustmonitor/protocol';
import { findEndMs } from '../../../history/timeline/outages.ts';
import { readSpans, readSummedTimeline } from '../../../history/timeline/timelines.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
import type { Database } from '../../../platform/store/database.ts';
import { loadUnsigned, type UnsignedOutage } from '../../reports/unsigned.ts';
import type { SignedIncident, StatedReport } from './signed.ts';

/** From the first to the last moment of it that the report counts. */
export interface Outage extends Span {
  readonly incident: Uuid7;
  /** Without downtime: it failed only from some regions. */
  readonly isPartial: boolean;
  readonly lastedMs: number;
  /** The further time in which no check saw the service. */
  readonly unobservedMs: number;
  /** The part of `lastedMs` that no check saw, which reports before 0.12.0 counted. */
  readonly assumedMs: number;
  /** What no record proves of it. */
  readonly unsigned: UnsignedPart | null;
  /** It has signed records, which the report's file cannot hold. */
  readonly hasOwnFile: boolean;
  /** Where the rest of it lies, which is not counted. */
  readonly rest: 'maintenance' | 'outside' | null;
}

export interface Measures {
  /** One for each slot. */
  readonly slots: readonly Availability[];
  /** Without those that lie entirely in maintenance or outside the period. */
  readonly outages: readonly Outage[];
}

export async function measureReport(
  database: Database,
  { predicate, incidents: signed }: StatedReport,
  slots: readonly Span[],
): Promise<Measures> {
  const { monitor } = predicate;
  const incidents = joinUnsigned(signed, await loadUnsigned(database, predicate));
  const [period, excluded] = [periodIn(predicate), excludedIn(predicate)];
  const signedMs = Date.parse(predicate.recordedAt);
  const proven = incidents.flatMap((incident) => incident.proven);
  const unobserved = unobservedIn(predicate);
  const cutsMs = [...slots, ...excluded, ...proven, ...unobserved].flatMap(({ fromMs, toMs }) => [
    fromMs,
    toMs,
  ]);
  const totals = await readSummedTimeline(database, monitor, period, signedMs, cutsMs);
  const whole = overrule(totals, { proven, unobserved }, period);
  // One that was resolved by hand has counted the outage until then.
  const apart = incidents.map((incident, i) => ({
    ...incident,
    fromMs: Math.max(incident.fromMs, incidents[i - 1]?.toMs ?? 0),
  }));
  const ranges = apart.map((incident) => ({ monitor, ...intersection(incident, period) }));
  const exact = ranges.length === 0 ? null : await readSpans(database, ranges, signedMs);
  const outages = await mapInSlices(apart, (incident) => {
    const range = intersection(incident, period);
    const stored = clip(exact?.spans(monitor) ?? [], range);
    const timeline = overrule(stored, { ...incident, unobserved }, range);
    return measureOutage(incident, { stored, timeline }, period, excluded);
  });
  return {
    slots: await mapInSlices(slots, (slot) => measureTimeline(whole, excluded, slot)),
    outages: outages.flatMap((outage) => outage ?? []),
  };
}

type Incident = Pick<SignedIncident, keyof Span | 'id' | 'proven'> &
  Pick<Outage, 'unsigned' | 'hasOwnFile'>;

/** Oldest first. */
function joinUnsigned(
  signed: readonly SignedIncident[],
  unsigned: readonly UnsignedOutage[],
): Incident[] {
  const listed = signed.map((incident): Incident => {
    const { fromMs = Infinity, part = null } = unsigned.find(({ id }) => id === incident.id) ?? {};
    return {
      ...incident,
      fromMs: Math.min(incident.fromMs, fromMs),
      unsigned: part,
      hasOwnFile: false,
    };
  });
  const others = unsigned
    .filter(({ id }) => signed.every((one) => one.id !== id))
    .map(({ part, ...outage }): Incident => ({
      ...outage,
      proven: [],
      unsigned: part,
      hasOwnFile: part !== 'all',
    }));
  return [...listed, ...others].toSorted((a, b) => a.fromMs - b.fromMs);
}

const clip = (timeline: Timeline, range: Span): Timeline =>
  timeline
    .filter(({ fromMs, toMs }) => fromMs < range.toMs && toMs > range.fromMs)
    .map((span) => ({ ...span, ...intersection(span, range) }));

function overrule(
  timeline: Timeline,
  records: Parameters<typeof overruleTimeline>[1],
  period: Span,
): Timeline {
  const spans = timeline.filter((span): span is VerdictSpan => span.verdict !== 'paused');
  return sortSpans(overruleTimeline(spans, records, period));
}

function measureOutage(
  incident: Incident,
  { stored, timeline }: { readonly stored: Timeline; readonly timeline: Timeline },
  period: Span,
  excluded: readonly Span[],
): Outage | null {
  const { down, partial } = measureTimeline(timeline, excluded, period).timeMs;
  const [verdict, lastedMs] =
    down > 0 ? (['down', down] as const) : (['partial', partial] as const);
  const failed = timeline.filter((span) => span.verdict === verdict);
  const counted = failed.flatMap((span) => outsideOf(span, excluded));
  const [first, last] = [counted[0], counted.at(-1)];
  if (first === undefined || last === undefined) return null;
  const isOutside =
    incident.fromMs < period.fromMs || (incident.toMs > period.toMs && last.toMs === period.toMs);
  const isPlanned = measureTimeline(timeline, [], period).timeMs[verdict] > lastedMs;
  const range = intersection(incident, period);
  const whole = { ...range, toMs: findEndMs(timeline, range) ?? range.toMs };
  const gaps = cutOut(listUnobserved(timeline, whole), excluded);
  return {
    incident: incident.id,
    fromMs: first.fromMs,
    toMs: last.toMs,
    isPartial: down === 0,
    lastedMs,
    unobservedMs: sumUnobserved(gaps, whole)?.totalMs ?? 0,
    assumedMs:
      sumUnobserved(
        counted.flatMap((span) => listUnobserved(stored, span)),
        whole,
      )?.totalMs ?? 0,
    unsigned: incident.unsigned,
    hasOwnFile: incident.hasOwnFile,
    rest: isOutside ? 'outside' : isPlanned ? 'maintenance' : null,
  };
}
