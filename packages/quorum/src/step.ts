/**
 * The decision engine of one monitor: a pure function from state and event to state and
 * effects. It has no clock, no randomness and no I/O; time is an event. The coordinator runs
 * it live, and the offline verifier runs the same code over recorded rounds (`replay.ts`).
 *
 * See `round.ts` (who is asked, when a round closes), `decide-round.ts` (what its
 * votes decide), `streak.ts` (when rounds agree), `confirm-change.ts` (verdict and incident),
 * `grey-failure.ts` (failures that come and go), `overlap-timeouts.ts` (targets that hang),
 * `intermittent.ts` (many failing requests), `reason.ts` (an incident's reason),
 * `second-opinion.ts` (borrowed places), `outside-regions.ts` and `lan.ts` (private targets),
 * `regions.ts` (the state in each region), `unchanged.ts` (votes that may wait).
 */
import { change, type Draft } from './draft.ts';
import { NO_GREY } from './grey-failure.ts';
import { learnFrom } from './outside-regions.ts';
import { lateAt } from './overlap-timeouts.ts';
import { reviseRegions } from './regions.ts';
import { takeOpinion, withPastRound } from './close-round.ts';
import { askEarly, castVotes, endOverduePhase, hurry, openRound, resendWhenDue } from './round.ts';
import type { EngineEvent, Stepped } from './events.ts';
import type { CountedVote, EngineConfig, MonitorState } from './types.ts';

export function initialState(revision: number, config: EngineConfig): MonitorState {
  return {
    revision,
    config,
    clock: 0,
    verdict: null,
    standing: null,
    round: null,
    streak: null,
    incident: null,
    upheldBy: [],
    grey: NO_GREY,
    unknown: null,
    rotation: 0,
    wantsRoundAt: null,
    pastRounds: [],
    ...(config.followsRegions === true && { reached: [] }),
  };
}

/**
 * Applies one event without mutating its arguments. An out-of-order event is treated as happening at the latest time
 * seen, so a clock that jumps back only delays decisions.
 *
 * The coordinator sets `brakedSince` (milliseconds) when many monitors fail at once, which suggests a fault of the
 * agents. While it is set, an incident needs one extra agreeing round, and the last must have opened
 * after that time. Records list only the rounds that the policy requires, so verifiers are unaffected.
 *
 * It sets `holdsRecovery` while earlier votes are on their way, which may show when the incident really ended.
 */
export function step(
  state: MonitorState,
  event: EngineEvent,
  brakedSince: number | null = null,
  holdsRecovery = false,
): Stepped {
  const draft: Draft = { state, effects: [], brakedSince, holdsRecovery };
  change(draft, { clock: Math.max(state.clock, event.at) });
  switch (event.type) {
    case 'round.due':
      endOverduePhase(draft, { inclusive: true });
      openRound(draft, event);
      break;
    case 'vote':
      endOverduePhase(draft, { inclusive: false });
      takeVotes(draft, event.round, [event]);
      break;
    case 'votes':
      endOverduePhase(draft, { inclusive: false });
      takeVotes(draft, event.round, event.votes);
      break;
    case 'opinion':
      if (draft.state.round?.id === event.round) takeOpinion(draft, event);
      break;
    case 'time':
      askEarly(draft, event);
      endOverduePhase(draft, { inclusive: true });
      resendWhenDue(draft);
      break;
    case 'hurry':
      hurry(draft, event);
      break;
    case 'revised':
      revise(draft, event);
      break;
  }
  return { state: draft.state, effects: draft.effects };
}

/** When the engine next needs a `time` event; null when only other events can move it. */
export function nextWake(state: MonitorState): number | null {
  const { round } = state;
  if (round === null) return null;
  return Math.min(round.deadlineAt, round.resendAt ?? Infinity, lateAt(state) ?? Infinity);
}

/**
 * The state to resume from after a restart. The open round is dropped, because its votes may have gone elsewhere, and
 * a new one is requested at once.
 */
export function suspend(state: MonitorState): MonitorState {
  const { round } = state;
  if (round === null) return state;
  const pastRounds = withPastRound(state, round);
  return { ...state, round: null, pastRounds, wantsRoundAt: round.openedAt };
}

function takeVotes(draft: Draft, round: string, votes: readonly CountedVote[]): void {
  // A counted vote cannot be taken back, so a round with a stranger's failure starts again.
  if (learnFrom(draft, round, votes)) change(draft, { ...suspend(draft.state), streak: null });
  castVotes(draft, round, votes.map(castOf));
}

/** Copies only the vote's own fields, to keep others out of the stored state. */
function castOf(cast: CountedVote): CountedVote {
  const { agent, region, vote, slow, partly, retried, failure } = cast;
  const { turnedAway, retryAfterMs, unavailableMs, waits } = cast;
  return {
    agent,
    region,
    vote,
    slow,
    ...(cast.tookMs !== undefined && { tookMs: cast.tookMs }),
    ...(partly === true && { partly }),
    ...(retried === true && { retried }),
    ...(failure !== undefined && { failure }),
    ...(cast.denied === true && { denied: true }),
    ...(cast.step !== undefined && { step: cast.step }),
    ...(turnedAway !== undefined && { turnedAway }),
    ...(retryAfterMs !== undefined && { retryAfterMs }),
    ...(unavailableMs !== undefined && { unavailableMs }),
    ...(waits === true && { waits }),
    ...(cast.certified === true && { certified: true }),
    ...(cast.outside === true && { outside: true }),
  };
}

/** Discards the old revision's rounds, which say nothing about the new one. An open incident and its state stay. */
function revise(draft: Draft, event: Extract<EngineEvent, { type: 'revised' }>): void {
  const { revision, config } = event;
  const { incident, unknown, clock, lan, standing: before } = draft.state;
  const confirmed = incident?.kind ?? null;
  const isHealthy = before === 'up' && draft.state.streak === null;
  change(draft, {
    ...suspend(draft.state),
    revision,
    config,
    standing: confirmed,
    verdict: unknown?.alerted === true || unknown?.turnedAway === true ? 'unknown' : confirmed,
    streak: null,
    overruled: undefined,
    upheldBy: [],
    grey: NO_GREY,
    wantsRoundAt: clock,
    pausedUntil: 0,
    outside: undefined,
    // An edit must not turn the regions that see an outage, or the one that it causes, into strangers.
    lan: (event.isSameHost ?? !isHealthy) ? lan : undefined,
    regional: config.followsRegions === true ? reviseRegions(draft.state) : undefined,
    reached: event.isSameHost === false ? [] : draft.state.reached,
  });
}
