/**
 * Replays a record's rounds through the engine, to check that the claimed step follows.
 *
 * A record has the opening and closing times of rounds, but no times of votes. So each round gets exactly its
 * recorded duration, and its votes arrive together at its close. Early closes and timeouts are then reproduced, in
 * any order of votes.
 */
import type { DecisionPolicy, Member, Uuid7, Verdict } from '@trustmonitor/protocol';
import { initialState, step } from './step.ts';
import type { Effect, IncidentStep } from './events.ts';
import type { EngineConfig, MonitorState, CountedVote } from './types.ts';

/** A round rebuilt from a record and its signed votes. */
export interface ReplayRound {
  readonly round: Uuid7;
  readonly openedAt: number;
  readonly closedAt: number;
  readonly votes: readonly CountedVote[];
}

/** What a record claims about one incident step. */
export interface ReplayClaim {
  readonly policy: DecisionPolicy;
  readonly members: readonly Member[];
  /** Oldest first: exactly the rounds of the `incident` effect. */
  readonly rounds: readonly ReplayRound[];
  readonly step: IncidentStep;
  /** The verdict the step led to: `up` for `resolve`. */
  readonly verdict: Verdict;
  /** The confirmed state before the step: the incident's kind, or null for `open`. */
  readonly standing: 'down' | 'partial' | null;
}

export interface Replayed {
  /** Whether step and verdict follow from the rounds. */
  readonly follows: boolean;
  /** Why not, in a sentence; null when it follows. */
  readonly reason: string | null;
  /** Each round's own verdict, in input order. */
  readonly rounds: readonly { readonly round: Uuid7; readonly verdict: Verdict }[];
}

type IncidentEffect = Extract<Effect, { type: 'incident' }>;

/** Runs the engine over the claim's rounds. Never throws for a claim that fits its type. */
export function replay(claim: ReplayClaim): Replayed {
  let state = stateBefore(claim);
  const rounds: { round: string; verdict: Replayed['rounds'][number]['verdict'] }[] = [];
  const steps: { effect: IncidentEffect; round: string }[] = [];
  const reasons = disorder(claim.rounds);

  for (const round of claim.rounds) {
    const { effects, ...after } = replayRound(state, claim, round);
    state = after.state;
    for (const effect of effects) {
      if (effect.type === 'round.closed')
        rounds.push({ round: round.round, verdict: effect.round.verdict });
      if (effect.type === 'incident') steps.push({ effect, round: round.round });
      if (effect.type === 'vote.refused') {
        reasons.push(`the vote of ${effect.region} in round ${effect.round} is ${effect.reason}`);
      }
    }
  }
  const isRepeat = claim.step === 'update' && claim.verdict === claim.standing;
  const reason = reasons[0] ?? (isRepeat ? unrepeated(claim, rounds) : mismatch(claim, steps));
  return { follows: reason === null, reason, rounds };
}

/** The state that the record's step started from. */
function stateBefore({ policy, standing: confirmed }: ReplayClaim): MonitorState {
  const state = initialState(0, { policy, mode: 'all', jobMs: 0, settleMs: 0, lingerMs: 0 });
  if (confirmed === null) return state;
  return {
    ...state,
    verdict: confirmed,
    standing: confirmed,
    incident: { id: '', kind: confirmed, openedAt: 0 },
  };
}

function replayRound(
  before: MonitorState,
  { members }: ReplayClaim,
  { round, openedAt, closedAt, votes }: ReplayRound,
): { state: MonitorState; effects: Effect[] } {
  const config: EngineConfig = { ...before.config, jobMs: Math.max(closedAt - openedAt, 0) };
  let state: MonitorState = { ...before, config };
  const effects: Effect[] = [];
  const feed = (event: Parameters<typeof step>[1]): void => {
    const stepped = step(state, event);
    state = stepped.state;
    effects.push(...stepped.effects);
  };
  feed({ type: 'round.due', at: openedAt, round, members });
  feed({ type: 'votes', at: closedAt, round, votes });
  feed({ type: 'time', at: closedAt });
  return { state, effects };
}

/** A monitor's rounds must not overlap or repeat. */
function disorder(rounds: readonly ReplayRound[]): string[] {
  const seen = new Set<string>();
  let before = 0;
  for (const { round, openedAt, closedAt } of rounds) {
    if (seen.has(round)) return [`round ${round} is listed twice`];
    if (openedAt < before) return [`round ${round} opens before the one before it closed`];
    // Negated, so that a time that is not a number is refused too.
    if (!(closedAt >= openedAt)) return [`round ${round} closes before it opens`];
    seen.add(round);
    before = closedAt;
  }
  return [];
}

/** An update that repeats the verdict records a new reason, and changes nothing. */
function unrepeated({ verdict }: ReplayClaim, rounds: Replayed['rounds']): string | null {
  if (rounds.length === 1 && rounds[0]?.verdict === verdict) return null;
  return `an update that repeats the verdict needs exactly one round, which says ${verdict}`;
}

function mismatch(
  claim: ReplayClaim,
  steps: readonly { effect: IncidentEffect; round: string }[],
): string | null {
  const [first] = steps;
  if (first === undefined) return `the rounds do not confirm the step ${claim.step}`;
  const { effect, round } = first;
  if (round !== claim.rounds.at(-1)?.round) {
    return `the step follows already from round ${round}`;
  }
  if (effect.step !== claim.step) {
    return `the rounds lead to ${effect.step}, not to ${claim.step}`;
  }
  if (effect.verdict !== claim.verdict) {
    return `the rounds lead to ${effect.verdict}, not to ${claim.verdict}`;
  }
  return null;
}
