/**
 * Lets agents hold a vote that only repeats "down" or "slow", so that it shares the batch of healthy results.
 *
 *     none     -- a scheduled round opens, and no change is being confirmed --> holding
 *     holding  -- any other vote arrives, or a check is requested ------------> ended    the silent regions are told
 *
 * A round that holds is not late, and waits for all its regions, until the held votes are due. Any other vote is sent
 * at once, so a hold delays only rounds that change nothing.
 */
import { hasUnsettledRegion } from './affected.ts';
import { change, emit, type Draft } from './draft.ts';
import { FULL_GREY } from './grey-failure.ts';
import { longestSilenceMs } from './overlap-timeouts.ts';
import type { CountedVote, Hold, MonitorState } from './types.ts';

/** For a held vote to be signed, spooled and delivered. */
const DELIVERY_MS = 500;

/** The hold of a round that opens now, if it may have one. */
export function planHold(state: MonitorState, longestMs = 0): Hold | undefined {
  const failure = isSettled(state) ? expectedFailure(state) : undefined;
  if (failure === undefined) return undefined;
  // At half time, silent regions are asked again.
  const limitMs = Math.min(state.config.jobMs / 2, longestSilenceMs(state) - DELIVERY_MS);
  const forMs = Math.floor(Math.min(longestMs, limitMs));
  return forMs > 0 ? { failure, forMs, dueAt: state.clock + forMs + DELIVERY_MS } : undefined;
}

function isSettled({ streak, unknown, wantsRoundAt, overruled, reason }: MonitorState): boolean {
  return (streak ?? unknown ?? wantsRoundAt ?? overruled ?? reason?.next) === undefined;
}

/** The kind of failure that every region sees, or null if the target is slow. */
function expectedFailure(state: MonitorState): Hold['failure'] | undefined {
  const { verdict, reason, regional, grey, intermittent } = state;
  if (verdict === 'down') {
    const differs = regional?.regions.some((one) => one.state === 'up' || one.streak !== undefined);
    return differs === true ? undefined : reason?.kinds.at(-1);
  }
  const isSlow = grey.score === FULL_GREY.score && intermittent === undefined;
  return isSlow && !hasUnsettledRegion(state) ? null : undefined;
}

/** Whether agents may be holding votes of the open round. */
export const isHolding = ({ round }: MonitorState): boolean => (round?.hold?.forMs ?? 0) > 0;

export function isUnchanged({ failure }: Hold, vote: CountedVote): boolean {
  if (failure !== null) return vote.failure === failure;
  return vote.slow && vote.partly !== true && vote.retried !== true;
}

export function endHold(draft: Draft): void {
  const { round, clock: at } = draft.state;
  if (round?.hold === undefined || !isHolding(draft.state)) return;
  const hold = { ...round.hold, forMs: 0, dueAt: Math.min(round.hold.dueAt, at + DELIVERY_MS) };
  change(draft, { round: { ...round, hold } });
  const regions = round.asked.filter((one) => !round.votes.some(({ region }) => region === one));
  if (regions.length > 0) emit(draft, { type: 'hold.ended', round: round.id, regions, at });
}
