/**
 * Lets agents hold a vote that only repeats "up", "down" or "slow", so that it shares a batch with others.
 *
 *     none     -- a scheduled round opens, and no change is being confirmed ---------------> holding
 *     holding  -- any other vote arrives, a probe is overdue, or a check is requested -----> ended    the silent regions are told
 *
 * A round that holds is not late, and waits for all its regions, until the held votes are due. Any other vote is sent
 * at once, so a hold delays only rounds that change nothing. Only agents that say when a probe is overdue hold a plain `up`
 * this long. Their silence is then no sign of a target that hangs.
 */
import type { Member } from '@trustmonitor/protocol';
import { hasUnsettledRegion } from './affected.ts';
import { change, emit, type Draft } from './draft.ts';
import { FULL_GREY } from './grey-failure.ts';
import { lateAfterMs, LONGEST_HOLD_MS } from './late-answers.ts';
import { longestSilenceMs } from './overlap-timeouts.ts';
import type { CountedVote, Hold, MonitorState } from './types.ts';
import type { RoundDue } from './whom-to-ask.ts';

/** For a held vote to be signed, spooled and delivered. */
const DELIVERY_MS = 500;

/** The hold of a round that opens now and asks these regions first, if it may have one. */
export function planHold(
  state: MonitorState,
  { longestHoldMs = 0, reporting = [] }: RoundDue,
  asked: readonly Member[],
): Hold | undefined {
  const { config, clock } = state;
  const expected = isSettled(state) && config.spacingMs === undefined && findExpected(state);
  if (!expected) return undefined;
  const isReported = asked.every(({ region }) => reporting.includes(region));
  // Without reports, silence may mean a target that hangs. And at half time, silent regions are asked again.
  const limitMs = isReported
    ? config.jobMs
    : Math.min(config.jobMs / 2, longestSilenceMs(state) - DELIVERY_MS);
  const forMs = Math.floor(Math.min(longestHoldMs, limitMs));
  // Every agent may hold a plain `up` for a second, also without a hold.
  const isUseful =
    expected.failure === undefined ? isReported && forMs > LONGEST_HOLD_MS : forMs > 0;
  if (!isUseful) return undefined;
  const canBeLate = isReported && typeof expected.failure !== 'string';
  const report = canBeLate && { overdueAfterMs: lateAfterMs(state) };
  return { ...expected, ...report, forMs, dueAt: clock + forMs + DELIVERY_MS };
}

function isSettled({ streak, unknown, wantsRoundAt, overruled, reason }: MonitorState): boolean {
  return (streak ?? unknown ?? wantsRoundAt ?? overruled ?? reason?.next) === undefined;
}

/** What every region sees, if that is known. */
function findExpected(state: MonitorState): Pick<Hold, 'failure'> | undefined {
  const { verdict, reason, regional, grey, intermittent } = state;
  if (verdict === 'down') {
    const differs = regional?.regions.some((one) => one.state === 'up' || one.streak !== undefined);
    const failure = reason?.kinds.at(-1);
    return differs === true || failure === undefined ? undefined : { failure };
  }
  if (intermittent !== undefined || hasUnsettledRegion(state)) return undefined;
  if (grey.score === FULL_GREY.score) return { failure: null };
  return verdict === 'up' ? {} : undefined;
}

/** Whether agents may be holding votes of the open round. */
export const isHolding = ({ round }: MonitorState): boolean => (round?.hold?.forMs ?? 0) > 0;

export function isUnchanged({ failure }: Hold, vote: CountedVote): boolean {
  if (typeof failure === 'string') return vote.failure === failure;
  const isWhole = vote.vote === 'up' && vote.partly !== true && vote.retried !== true;
  return isWhole && vote.slow === (failure === null);
}

/** `isAwaited`: whether votes that were held must arrive before the round can be late. */
export function endHold(draft: Draft, isAwaited: boolean): void {
  const { round, clock: at } = draft.state;
  if (round?.hold === undefined || !isHolding(draft.state)) return;
  const dueAt = isAwaited ? at + DELIVERY_MS : at;
  const hold = { ...round.hold, forMs: 0, dueAt: Math.min(round.hold.dueAt, dueAt) };
  change(draft, { round: { ...round, hold } });
  const regions = round.asked.filter((one) => !round.votes.some(({ region }) => region === one));
  if (regions.length > 0) emit(draft, { type: 'hold.ended', round: round.id, regions, at });
}
