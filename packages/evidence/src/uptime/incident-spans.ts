/** Derives an incident's down and partial spans from its records. */
import { parseTimestamp, type IncidentPredicate } from '@trustmonitor/protocol';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';

export interface IncidentSpan {
  readonly verdict: 'down' | 'partial';
  /** Milliseconds since the epoch. */
  readonly fromMs: number;
  /** Infinity while the incident is open. */
  readonly toMs: number;
}

/** The predicates of one incident, oldest first; never empty. */
export type IncidentSteps = readonly [IncidentPredicate, ...IncidentPredicate[]];

export const openedMs = ([first]: IncidentSteps): number => parseTimestamp(first.openedAt);

/** Infinity while it is open. */
export function resolvedMs(steps: IncidentSteps): number {
  const { resolvedAt } = steps.at(-1) ?? steps[0];
  return resolvedAt === null ? Number.POSITIVE_INFINITY : parseTimestamp(resolvedAt);
}

/**
 * The end of the outage during which maintenance was announced; 0 if there was none. An outage begins with its
 * first failing round. The announcement's own time counts as far as the witnesses' clocks allow.
 */
export function endOfOutageAt(
  recordedMs: number,
  witnessedMs: number,
  incidents: readonly IncidentSteps[],
): number {
  const knownMs = Math.max(recordedMs, witnessedMs - MAX_CLOCK_SKEW_MS);
  const ends = incidents
    .filter(([first]) => parseTimestamp((first.rounds[0] ?? first).openedAt) < knownMs)
    .map(resolvedMs);
  return Math.max(0, ...ends.filter((endMs) => endMs > knownMs));
}

/**
 * The opening verdict applies from `openedAt`, changes with each update's deciding round, and ends at `resolvedAt`.
 * The spans are always contiguous.
 */
export function incidentSpansOf(steps: IncidentSteps): IncidentSpan[] {
  const endMs = resolvedMs(steps);
  const incidentSpans: IncidentSpan[] = [];
  let fromMs = openedMs(steps);
  let { verdict } = steps[0];
  const until = (toMs: number): void => {
    if (verdict === 'down' || verdict === 'partial') incidentSpans.push({ verdict, fromMs, toMs });
    fromMs = toMs;
  };
  for (const { step, rounds, verdict: next } of steps) {
    const last = rounds.at(-1);
    // An amendment never changes the verdict.
    if (step !== 'update' || last === undefined) continue;
    until(Math.min(Math.max(parseTimestamp(last.closedAt), fromMs), endMs));
    verdict = next;
  }
  until(endMs);
  return incidentSpans;
}
