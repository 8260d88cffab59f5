/**
 * The downtime that an incident's signed records prove: from its opening to its resolution, except where a step
 * made it `partial`, or the signed votes of a round were not down. A report counts all of it, except the times that it
 * lists as unobserved.
 */
import {
  parseTimestamp,
  uuid7Time,
  type IncidentPredicate,
  type UptimeRevision,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { ROUND_ID_SKEW_MS } from '../record/clock-skew-limit.ts';
import { UPTIME_POLICY, excludedMs, type VerdictSpan } from './account.ts';
import { cutOut, intersection, outsideOf, timeWithin, total, type Span } from './spans.ts';
import { endOfOutageAt, incidentSpansOf, type IncidentSteps } from './incident-spans.ts';

/** No monitor is checked more often. */
const SHORTEST_INTERVAL_MS = 1_000;

/** `history` gives the interval, and so how long a round's verdict may stand. Older reports have none. */
export function provenDown(
  steps: IncidentSteps,
  history: { readonly revisions: readonly Pick<UptimeRevision, 'intervalMs'>[] } | undefined,
): Span[] {
  const intervals = history?.revisions.map(({ intervalMs }) => intervalMs) ?? [Infinity];
  const holdMs = UPTIME_POLICY.holdIntervals * Math.max(...intervals);
  const relief = steps.flatMap((step) => reliefIn(step, holdMs));
  return incidentSpansOf(steps)
    .filter(({ verdict }) => verdict === 'down')
    .flatMap((incidentSpan) => outsideOf(incidentSpan, relief));
}

/** What a report must count of the incident. */
export const leastDown = (
  steps: IncidentSteps,
  report: Pick<UptimePredicate, 'history' | 'unobserved'>,
): Span[] => cutOut(provenDown(steps, report.history), unobservedIn(report));

/** A record lists only the first and the latest round of a run, so a round stands until the next one listed. */
function reliefIn({ rounds, policy }: IncidentPredicate, holdMs: number): Span[] {
  const starts = rounds.map(startOf);
  return rounds.flatMap((round, i) => {
    if (round.verdict === 'down') return [];
    const closedMs = parseTimestamp(round.closedAt);
    const nextMs = Math.min(starts[i + 1] ?? 0, closedMs + holdMs + policy.confirmAfterMs);
    return [{ fromMs: startOf(round), toMs: Math.max(closedMs, nextMs) }];
  });
}

/** A confirming round may be asked before it opens. An opening that its votes have moved leaves the id behind. */
export function startOf({ round, openedAt }: IncidentPredicate['rounds'][number]): number {
  const openedMs = parseTimestamp(openedAt);
  return Math.min(Math.max(uuid7Time(round), openedMs - ROUND_ID_SKEW_MS), openedMs);
}

/** Excluded maintenance, with when its plan was signed and witnessed (0 without witnesses). */
export interface Exclusion extends Span {
  readonly recordedMs: number;
  readonly witnessedMs: number;
}

/** The least downtime of all incidents by their bounded times, which may overlap. */
export function boundedDownMs(
  predicate: UptimePredicate,
  incidents: readonly IncidentSteps[],
  exclusions: readonly Exclusion[],
): number {
  const down = incidents.flatMap((steps) => leastDown(steps, predicate));
  const excluded = exclusions.map(({ fromMs, toMs, recordedMs, witnessedMs }) => ({
    fromMs: Math.max(fromMs, endOfOutageAt(recordedMs, witnessedMs, incidents)),
    toMs,
  }));
  const counted = outsideOf(periodIn(predicate), excluded);
  return total(counted.map((part) => excludedMs(part, down)));
}

/** The rounds' verdicts, overruled wherever downtime is proven. */
export function withProvenDown(
  spans: readonly VerdictSpan[],
  proven: readonly Span[],
  period: Span,
): VerdictSpan[] {
  return [
    ...cutOut(spans, proven),
    ...proven.map((span) => ({ verdict: 'down' as const, ...intersection(span, period) })),
  ];
}

/** The same for a report that lists unobserved times. Whatever rounds said in those, they are not measured. */
export function overruleTimeline(
  spans: readonly VerdictSpan[],
  {
    proven,
    unobserved,
  }: { readonly proven: readonly Span[]; readonly unobserved: readonly Span[] },
  period: Span,
): VerdictSpan[] {
  const unmeasured = spans.flatMap((span) =>
    span.verdict === 'unknown' ? span : cutOut([span], unobserved),
  );
  return withProvenDown(unmeasured, cutOut(proven, unobserved), period);
}

export const periodIn = ({ from, to }: Pick<UptimePredicate, 'from' | 'to'>): Span => ({
  fromMs: parseTimestamp(from),
  toMs: parseTimestamp(to),
});

export function excludedIn({ maintenance }: Pick<UptimePredicate, 'maintenance'>): Span[] {
  return maintenance.flatMap(({ excludedFrom, endsAt }) =>
    excludedFrom === null ? [] : [periodIn({ from: excludedFrom, to: endsAt })],
  );
}

export const unobservedIn = ({ unobserved = [] }: Pick<UptimePredicate, 'unobserved'>): Span[] =>
  unobserved.map(periodIn);

export interface Shortfall {
  /** Proven downtime that the report does not count. */
  readonly uncountedMs: number;
  /** Why no honest coordinator wrote it; null if one may have. */
  readonly fault: string | null;
}

/**
 * Compares a report with the records of its incidents. Under `measured-down`, an honest report
 * lacks the time without a verdict, and that of up rounds too few to end the incident. Readers add it.
 */
export function shortfallOf(
  predicate: UptimePredicate,
  incidents: readonly IncidentSteps[],
): Shortfall {
  const { time, figure, policy } = predicate;
  const within = (spans: readonly Span[]): number =>
    timeWithin(spans, periodIn(predicate), excludedIn(predicate));
  const found = incidents.map((steps) => {
    const claim = predicate.incidents.find(({ incident }) => incident === steps[0].incident);
    const leastMs = within(leastDown(steps, predicate));
    const missingMs = Math.max(leastMs - (claim?.downMs ?? 0), 0);
    const blipsMs = leastMs - Math.floor(leastMs / roundsToRecover(steps));
    return { leastMs, missingMs, unexplainedMs: Math.max(missingMs - blipsMs, 0) };
  });
  const uncountedMs = total(found.map(({ missingMs }) => missingMs));
  const unexplainedMs = total(found.map((one) => one.unexplainedMs));
  const isDenied = figure.downMs === 0 && within(incidents.flatMap(downRounds)) > 0;
  const isExplained = !isDenied && unexplainedMs <= time.unknownMs + time.unmeasuredMs;
  if (uncountedMs === 0 || (policy.downtime === 'measured-down' && isExplained)) {
    return { uncountedMs, fault: null };
  }
  const leastMs = total(found.map((one) => one.leastMs));
  const fault = `counts ${leastMs - uncountedMs} ms of the ${leastMs} ms of downtime that the signed records of its incidents prove`;
  return { uncountedMs, fault };
}

function roundsToRecover(steps: IncidentSteps): number {
  return Math.max(
    ...steps.map(({ policy: { recoverRounds, confirmAfterMs } }) =>
      Math.max(recoverRounds, 1 + Math.ceil(confirmAfterMs / SHORTEST_INTERVAL_MS)),
    ),
  );
}

/** The first millisecond of each signed down round, which every way of counting has as down. */
function downRounds(steps: IncidentSteps): Span[] {
  return steps
    .flatMap(({ rounds }) => rounds.filter(({ verdict }) => verdict === 'down'))
    .map((round) => ({ fromMs: startOf(round), toMs: startOf(round) + 1 }));
}
