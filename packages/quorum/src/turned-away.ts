/**
 * Rounds in which the target turned a region away, with a bot challenge or a rate limit.
 *
 * Such a round shows `unknown` if it stays undecided, but the monitoring works, so it is no
 * `monitoring.unknown`. It must not cause more requests either: the round is not repeated, a rate
 * limit is not passed on to every region, and no round opens before `Retry-After` has passed.
 *
 * A crowded round closely follows our other requests to the same server, so its refusal may be our own doing. Agents
 * abstain on it, also on a 503. If that leaves the round undecided, it is dropped, and the coordinator repeats it alone.
 */
import { change, type Draft } from './draft.ts';
import type { ClosedRound, CountedVote, OpenRound } from './types.ts';

export function wasTurnedAway({ votes }: Pick<ClosedRound, 'votes'>): boolean {
  return votes.some(({ turnedAway }) => turnedAway !== undefined);
}

/** Whether the target was asked, as far as the votes show. */
export function wasReached(round: Pick<ClosedRound, 'votes'>): boolean {
  return wasTurnedAway(round) || round.votes.some(({ vote }) => vote !== 'abstain');
}

/** Whether more regions would only add to the limit. One limit without a wait may be for one address. */
export function isRateLimited({ votes, isCrowded }: OpenRound): boolean {
  if (votes.some(({ vote }) => vote !== 'abstain')) return false;
  const limited = votes.filter(({ turnedAway }) => turnedAway === 'rate_limited');
  return limited.length > 1 || limited.some((vote) => isCrowded === true || waitOf(vote) > 0);
}

/** Whether an undecided round is dropped. A refusal that says how long to wait is obeyed instead. */
export function wasCrowdedOut({ votes, isCrowded }: OpenRound): boolean {
  const limited = votes.filter(({ turnedAway }) => turnedAway === 'rate_limited');
  return isCrowded === true && limited.length > 0 && limited.every((vote) => waitOf(vote) === 0);
}

/** For the round's next jobs. After a failure, the other regions say what they see. */
export function describeCrowding({ votes, isCrowded }: OpenRound): Pick<OpenRound, 'isCrowded'> {
  return isCrowded === true && votes.every(({ vote }) => vote !== 'down') ? { isCrowded } : {};
}

/** Starts the pause that a closed round's answers ask for, unless it would delay another outage. */
export function pauseAfter(draft: Draft, { votes, verdict, closedAt }: ClosedRound): void {
  const waitMs = Math.max(0, ...votes.map(waitOf));
  const { spacingMs } = draft.state.config;
  if (spacingMs !== undefined && wasReached({ votes })) {
    change(draft, { pausedUntil: closedAt + Math.max(spacingMs, waitMs) });
    return;
  }
  if (waitMs === 0) return;
  if (verdict === 'down' && votes.some((one) => one.vote === 'down' && waitOf(one) === 0)) return;
  change(draft, { pausedUntil: closedAt + waitMs });
}

/** True during a pause. A round that the engine wants moves to its end. */
export function deferWhilePaused(draft: Draft): boolean {
  const { pausedUntil = 0, clock, wantsRoundAt, config } = draft.state;
  if (clock >= pausedUntil) return false;
  // An interval as short as the spacing would otherwise lose every second round.
  if (wantsRoundAt !== null || config.spacingMs !== undefined)
    change(draft, { wantsRoundAt: pausedUntil });
  return true;
}

const waitOf = ({ retryAfterMs = 0 }: CountedVote): number => retryAfterMs;
