/**
 * Moves an incident's times to where signatures of agents and witnesses put them.
 *
 * A record's times are signed by the coordinator alone. An honest one can be hours off as well: its database is away
 * while a round is open, its agents between two rounds, or its witnesses when a person closes the incident. No file
 * tells that from a forgery, so readers refuse neither. They go by the bounds, and name each time that was moved.
 */
import {
  formatSpan,
  formatTimestamp,
  parseTimestamp,
  type IncidentPredicate,
  type RecordedRound,
  type Result,
} from '@trustmonitor/protocol';
import type { IncidentSteps } from './incident-spans.ts';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';

/** A round waits for two primaries, for all regions and for borrowed places, each for the check's timeout. */
const WAITS_IN_ROUND = 4;
/** Results take time to come back, and borrowed places to start. */
const ROUND_OVERHEAD_MS = 30_000;
/** The grey score adds up to four rounds to a confirmation. */
const EXTRA_ROUNDS = 4;

export interface VotedStep {
  readonly predicate: IncidentPredicate;
  /** The signed results of its rounds. */
  readonly results: readonly Pick<Result, 'agent' | 'round' | 'outcome' | 'startedAt'>[];
  /** Of its check. */
  readonly timeoutMs: number;
}

/** A time that only the coordinator states, and the nearest one that other signatures allow. */
export interface Doubt {
  /**
   * `round`: far from its votes. `confirmation`: long after the first failure. `closing`: witnessed late.
   * `order`: an up vote from before the first failure, which is then `bound`; no time can be moved for it.
   */
  readonly kind: 'round' | 'confirmation' | 'closing' | 'order';
  readonly stated: string;
  readonly bound: string;
}

export interface BoundedIncident {
  /** The records' predicates, with each time within its bounds. */
  readonly steps: IncidentSteps;
  /** Empty where agents and witnesses confirm every time. */
  readonly doubts: readonly Doubt[];
}

/** `witnessedMs`: when witnesses had seen the newest record; null if none gave a time. */
export function boundIncident(
  [open, ...later]: readonly [VotedStep, ...VotedStep[]],
  witnessedMs: number | null,
): BoundedIncident {
  const doubts: Doubt[] = [];
  const move: Move = (kind, stated, earliestMs, latestMs) => {
    const statedMs = parseTimestamp(stated);
    const boundMs = Math.min(Math.max(statedMs, earliestMs), latestMs);
    if (boundMs === statedMs) return stated;
    const bound = formatTimestamp(boundMs);
    doubts.push({ kind, stated, bound });
    return bound;
  };
  const first = withBoundedRounds(open, move);
  const openedAt = first.rounds.at(-1)?.closedAt ?? first.openedAt;
  let resolvedAt: string | null = null;
  const steps = later.map((voted) => {
    const step = withBoundedRounds(voted, move);
    const endedAt = resolvedAt ?? endOf(step, witnessedMs, move);
    resolvedAt = endedAt !== null && endedAt < openedAt ? openedAt : endedAt;
    return { ...step, openedAt, resolvedAt };
  });
  return {
    steps: [{ ...first, openedAt }, ...steps],
    doubts: [...doubts, ...findStaleVote(open, later)],
  };
}

/** An agent's own earlier vote orders its later ones. An agent without one has only its clock. */
function findStaleVote(open: VotedStep, later: readonly VotedStep[]): Doubt[] {
  const resultsOf = ({ predicate, results }: VotedStep) =>
    results.filter(({ round }) => predicate.rounds.some((one) => one.round === round));
  const opening = resultsOf(open);
  const [failedAt] = opening
    .filter(({ outcome }) => outcome === 'down')
    .map(({ startedAt }) => startedAt)
    .toSorted();
  if (failedAt === undefined) return [];
  const stale = later
    .flatMap(resultsOf)
    .find(
      ({ agent, outcome, startedAt }) =>
        outcome === 'up' && startedAt < failedAt && !opening.some((one) => one.agent === agent),
    );
  return stale === undefined ? [] : [{ kind: 'order', stated: stale.startedAt, bound: failedAt }];
}

type Move = (kind: Doubt['kind'], stated: string, earliestMs: number, latestMs: number) => string;

function withBoundedRounds(voted: VotedStep, move: Move): IncidentPredicate {
  const { predicate, timeoutMs } = voted;
  const { confirmAfterMs, confirmRounds } = predicate.policy;
  const allowanceMs = MAX_CLOCK_SKEW_MS + WAITS_IN_ROUND * timeoutMs + ROUND_OVERHEAD_MS;
  const confirmingMs = confirmAfterMs + (confirmRounds + EXTRA_ROUNDS) * timeoutMs;
  let confirmedByMs: number | undefined;
  const rounds = predicate.rounds.map((round, i) => {
    const votedMs = votedAtMs(round, voted);
    confirmedByMs ??= votedMs + allowanceMs + confirmingMs;
    const openedAt = move('round', round.openedAt, votedMs - allowanceMs, Infinity);
    const closedAt = move('round', round.closedAt, -Infinity, votedMs + allowanceMs);
    const confirmsDown = predicate.verdict === 'down' && i === predicate.rounds.length - 1;
    const latestMs = confirmsDown ? confirmedByMs : Infinity;
    return { ...round, openedAt, closedAt: move('confirmation', closedAt, -Infinity, latestMs) };
  });
  return { ...predicate, rounds };
}

/**
 * A failure dates from its first vote and anything else from its last, because a coordinator can ask a further agent
 * under the same round's id at any time.
 */
function votedAtMs({ round, verdict, closedAt }: RecordedRound, voted: VotedStep): number {
  const timesOf = (...outcomes: readonly Result['outcome'][]): number[] =>
    voted.results
      .filter((result) => result.round === round && outcomes.includes(result.outcome))
      .map(({ startedAt }) => parseTimestamp(startedAt));
  const failed = verdict === 'down' || voted.predicate.step === 'open' ? timesOf('down') : [];
  if (failed.length > 0) return Math.min(...failed);
  const cast = timesOf('up', 'down');
  return cast.length > 0 ? Math.max(...cast) : parseTimestamp(closedAt);
}

function endOf(
  { step, rounds, resolvedAt }: IncidentPredicate,
  witnessedMs: number | null,
  move: Move,
): string | null {
  if (resolvedAt === null) return null;
  if (step === 'resolve') return rounds.at(-1)?.closedAt ?? resolvedAt;
  return move('closing', resolvedAt, (witnessedMs ?? -Infinity) - MAX_CLOCK_SKEW_MS, Infinity);
}

const DOUBTS: Readonly<
  Record<Exclude<Doubt['kind'], 'order'>, (stated: string, bound: string) => string>
> = {
  round: (stated, bound) =>
    `The operator dates a check at ${stated}, but its signed results put it at ${bound}`,
  confirmation: (stated, bound) =>
    `The operator dates the outage from ${stated}, but its first failed check puts that at ${bound}`,
  closing: (stated, bound) =>
    `The operator closed the incident as of ${stated}, but nobody else confirms that before ${bound}`,
};

/** Two sentences for readers. */
export function describeDoubt({ kind, stated, bound }: Doubt): string {
  const moment = (at: string): string => `${at.slice(0, 10)} ${at.slice(11, 19)} UTC`;
  if (kind === 'order') {
    return (
      `A check that passed is dated ${moment(stated)}, before the first failed one at ${moment(bound)}, and counts towards the recovery. ` +
      "Unless that agent's clock was behind, the outage lasted longer: its end rests on the operator's word."
    );
  }
  const apartMs = Math.abs(parseTimestamp(stated) - parseTimestamp(bound));
  return (
    `${DOUBTS[kind](moment(stated), moment(bound))}, which is the time that counts. ` +
    `The ${formatSpan(Math.max(1_000, apartMs))} in between rest on the operator's word.`
  );
}
