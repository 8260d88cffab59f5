/** Ends a round once its votes decide it, and applies the verdict. The states are in `round.ts`. */
import type { Verdict } from '@trustmonitor/protocol';
import { change, emit, type Draft } from './draft.ts';
import { weighFailures } from './intermittent.ts';
import { awaitsOwn } from './lan.ts';
import { leaveOutSilent } from './outside-regions.ts';
import { OPENS_WITHIN_MS, staysOpenUntil, slowSince } from './overlap-timeouts.ts';
import { paceAfter } from './late-answers.ts';
import { followReason } from './reason.ts';
import { excuseRefusals } from './refusals.ts';
import { followRegions, settleRegions } from './regions.ts';
import { forgetOverruled, isVetoed, planFor, applyVeto, weighOpinion } from './second-opinion.ts';
import { applyRound } from './confirm-change.ts';
import { decideRound } from './decide-round.ts';
import { pauseAfter, wasCrowdedOut } from './turned-away.ts';
import type { ClosedRound, MonitorState, OpenRound, Opinion } from './types.ts';
import { isHolding } from './unchanged.ts';

/** Enough to name a round whose jobs may still be running: a job never outlives a few rounds. */
const PAST_ROUNDS = 8;

export function closeIfDecided(
  draft: Draft,
  round: OpenRound,
  { final } = { final: false },
): boolean {
  const { members, votes, required, unasked } = round;
  const verdict = decideRound(members, votes, required, { final, unasked });
  if (verdict === 'pending' || (!final && awaitsOwn(draft.state, round))) return false;
  const { lingerMs, overlaps = false } = draft.state.config;
  // The only region that can measure may be waiting for a target that hangs.
  if (verdict === 'unknown' && overlaps && !final && hasSilent(round)) return false;
  // Refusals are no news, so the silent regions decide whether anything fails.
  if (verdict === 'partial' && !final && hasSilent(round) && excuseRefusals(draft.state, round))
    return false;
  const deadlineAt = staysOpenUntil(draft.state, round, verdict);
  if (!final && lingerMs > 0 && hasSilent(round)) linger(draft, round, lingerMs);
  else if (deadlineAt > draft.state.clock)
    change(draft, { round: { ...round, resendAt: null, deadlineAt } });
  else close(draft, round, verdict);
  return true;
}

/**
 * The verdict is certain, but waits briefly for outstanding votes: a record without slower dissenters would look
 * unanimous.
 */
function linger(draft: Draft, round: OpenRound, lingerMs: number): void {
  const heldUntil = isHolding(draft.state) ? (round.hold?.dueAt ?? 0) : 0;
  const deadlineAt = Math.min(round.deadlineAt, Math.max(heldUntil, draft.state.clock + lingerMs));
  change(draft, { round: { ...round, resendAt: null, deadlineAt } });
}

function hasSilent({ asked, votes }: OpenRound): boolean {
  return asked.some((region) => !votes.some((vote) => vote.region === region));
}

/** Closes the round, unless borrowed places must verify its verdict first. */
export function close(draft: Draft, round: OpenRound, verdict: Verdict): void {
  if (verdict === 'unknown' && wasCrowdedOut(round)) {
    const pastRounds = withPastRound(draft.state, round);
    change(draft, { round: null, pastRounds, wantsRoundAt: draft.state.clock });
    return;
  }
  const own = closedAs(draft.state, round, verdict);
  const { borrowed } = round;
  const plan = borrowed === undefined ? own : planFor(draft, own, borrowed);
  if ('verdict' in plan) {
    conclude(draft, round, plan);
    return;
  }
  const at = draft.state.clock;
  const expiresInMs = borrowed?.waitMs ?? 0;
  const waiting = { borrowing: plan, patient: true, resendAt: null, deadlineAt: at + expiresInMs };
  change(draft, { round: { ...round, ...waiting } });
  emit(draft, { type: 'borrow', round: round.id, at, expiresInMs, ...plan });
}

/** Closes a round that waits for borrowed places. */
export function takeOpinion(draft: Draft, opinion: Opinion): void {
  const { state } = draft;
  const { round } = state;
  if (round?.borrowing === undefined) return;
  const { own, members } = round.borrowing;
  conclude(draft, round, weighOpinion(state, closedAs(state, round, own), members, opinion));
}

function closedAs(state: MonitorState, round: OpenRound, verdict: Verdict): ClosedRound {
  const { id, openedAt, required, members, votes, phase, waitedMs } = round;
  const since = isUp(verdict) ? {} : slowSince(state, round);
  return {
    id,
    openedAt,
    closedAt: state.clock,
    verdict,
    required,
    members,
    votes,
    phase,
    ...(waitedMs !== undefined && { waitedMs }),
    ...since,
  };
}

const isUp = (verdict: Verdict): boolean => verdict === 'up' || verdict === 'degraded';

function conclude(draft: Draft, round: OpenRound, decided: ClosedRound): void {
  const { state } = draft;
  const excused =
    decided.verdict === 'partial' && !isVetoed(decided)
      ? excuseRefusals(state, decided)
      : undefined;
  const stored = excused === undefined ? decided : { ...decided, countsAs: excused.verdict };
  const closed = excused === undefined ? decided : { ...stored, ...excused };
  const pace =
    isUp(closed.verdict) && state.config.overlaps === true ? paceAfter(state, round) : state.pace;
  change(draft, { round: null, pastRounds: withPastRound(state, round), pace });
  emit(draft, { type: 'round.closed', round: stored });
  if (closed.second !== undefined && isVetoed(closed)) {
    applyVeto(draft, closed, closed.second);
    return;
  }
  followRegions(draft, round, closed);
  applyRound(draft, closed);
  leaveOutSilent(draft, closed);
  forgetOverruled(draft, closed);
  followReason(draft, closed);
  weighFailures(draft, closed);
  pauseAfter(draft, closed);
  settleRegions(draft);
  if (round.ahead !== undefined) openAhead(draft, round.ahead);
}

/** Opens the round that was asked ahead, if a confirmation is wanted and its id fits the time. */
function openAhead(draft: Draft, [next, ...ahead]: readonly OpenRound[]): void {
  const { clock: at, streak, pausedUntil = 0 } = draft.state;
  if (next === undefined || streak === null || pausedUntil > at) return;
  if (at < next.openedAt || at > next.openedAt + OPENS_WITHIN_MS) return;
  const round = { ...next, openedAt: at, ahead };
  change(draft, { round, wantsRoundAt: null });
  closeIfDecided(draft, round, { final: at > round.deadlineAt });
}

/** Remembers that a round is over, so that its votes are known to be late. */
export function withPastRound(state: MonitorState, round: OpenRound): readonly string[] {
  const ahead = round.ahead?.map(({ id }) => id).toReversed() ?? [];
  return [...new Set([...ahead, round.id, ...state.pastRounds])].slice(0, PAST_ROUNDS);
}
