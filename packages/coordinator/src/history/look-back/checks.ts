/** Reads a monitor's single checks by the hour, which is how they are stored. */
import { isSlowerThanUsual, type Usual } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import {
  HOUR_MS,
  describeFailure,
  describeHttpError,
  leastLatencyUsOf,
  longestPhasesOf,
  shownLatencyUsOf,
  uuid7Time,
  type PastCheck,
  type Phases,
} from '@trustmonitor/protocol';
import { startSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { TIMEOUTS, hasLatency } from '../../platform/store/latency.ts';
import {
  listFinalResults,
  readHourRounds,
  type ReportedRound,
} from '../../platform/store/rounds/index.ts';

/** What one request unpacks at most, so that it stays quick. */
export const MAX_CHECKS = 4_000;

export interface ReadCheck extends Omit<PastCheck, 'at'> {
  readonly atMs: number;
  /** The other times are the longest that the target can have taken. */
  readonly least: { readonly latencyUs: number; readonly phases: Phases };
  /** As in the rollups: its time counts towards the monitor's response time. */
  readonly isAnswer: boolean;
  readonly isTimeout: boolean;
}

export const floorTo = (atMs: number, widthMs: number): number =>
  Math.floor(atMs / widthMs) * widthMs;

/** The starts of the hours, or other steps, that the span touches. */
export function listStarts({ fromMs, toMs }: Span, stepMs = HOUR_MS): number[] {
  const firstMs = floorTo(fromMs, stepMs);
  const length = toMs > fromMs ? Math.ceil((toMs - firstMs) / stepMs) : 0;
  return Array.from({ length }, (_, i) => firstMs + i * stepMs);
}

/** Sorts checks by time. */
export const placeOf = ({ atMs, round, agent }: ReadCheck): string =>
  `${placeAt(atMs)} ${round} ${agent}`;

/** Before all checks of that time. */
export const placeAt = (atMs: number): string => String(atMs).padStart(15, '0');

/** Those of these hours that are in the span, oldest first. */
export async function readChecks(
  db: Queryable,
  monitor: string,
  hoursMs: readonly number[],
  { fromMs, toMs }: Span,
): Promise<ReadCheck[]> {
  const byRound = new Map<string, ReadCheck[]>();
  const pause = startSlices();
  for await (const rounds of readHourRounds(db, monitor, hoursMs)) {
    for (const whole of rounds) {
      await pause();
      const atMs = uuid7Time(whole.round.id);
      if (atMs >= fromMs && atMs < toMs) byRound.set(whole.round.id, toChecks(whole, atMs));
    }
  }
  return [...byRound.keys()].toSorted().flatMap((id) => byRound.get(id) ?? []);
}

const RESULTS = { up: 'up', down: 'failed', abstain: 'unknown' } as const;

function toChecks(whole: ReportedRound, atMs: number): ReadCheck[] {
  const { id, votes } = whole.round;
  const checks = listFinalResults(whole).map(({ result }): ReadCheck => {
    const { region, agent, outcome, response, failure } = result;
    const latencyUs = shownLatencyUsOf(result);
    const isSlow = outcome === 'up' && votes.some((vote) => vote.slow && vote.agent === agent);
    return {
      round: id,
      atMs,
      region,
      agent,
      result: isSlow ? 'slow' : RESULTS[outcome],
      status: response?.status ?? null,
      address: response?.address ?? null,
      latencyUs,
      phases: latencyUs === null ? null : longestPhasesOf(result),
      least: { latencyUs: leastLatencyUsOf(result), phases: result.phases },
      reason:
        failure === null || outcome === 'up'
          ? null
          : (describeHttpError(result) ?? describeFailure(failure)),
      ...(response?.bodyExcerpt !== undefined && { bodyExcerpt: response.bodyExcerpt }),
      isAnswer: latencyUs !== null && hasLatency(result),
      isTimeout: TIMEOUTS.some((name) => name === failure?.class),
    };
  });
  return checks.toSorted((a, b) => (a.agent < b.agent ? -1 : 1));
}

export const markSlow = (check: ReadCheck, usual: Usual): ReadCheck =>
  isSlowerThanUsual(check, usual) ? { ...check, result: 'slow' } : check;
