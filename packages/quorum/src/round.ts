/**
 * One round, from due to closed.
 *
 *     none     -- due, all is plainly up, mode rotate --> primary   ask one region
 *     none     -- due, otherwise ----------------------> verify    ask every region
 *     primary  -- a plain up --------------------------> closed    `up`
 *     primary  -- the votes so far decide -------------> closed    there is no other region
 *     primary  -- a rate limit (`turned-away.ts`) -----> closed    `unknown`
 *     either   -- a crowded round is refused ----------> none      dropped, and another is wanted at once
 *     primary  -- the first of them abstains ----------> primary   ask the next one in turn
 *     primary  -- any other vote, or it is late -------> verify    ask all others; votes stay
 *     verify   -- half time, some silent --------------> verify    ask those again
 *     verify   -- late, and it may be down ------------> verify    ask the next round ahead (`overlap-timeouts.ts`)
 *     verify   -- nothing outstanding can change it ---> closed    early, or after `lingerMs` if some are silent
 *     verify   -- the deadline ------------------------> closed    the silent abstain
 *
 * With `spacingMs`, a round stays `primary`, and the first region that reaches the target closes it. Only one that is
 * silent, or abstains for a reason of its own, is followed by the next.
 *
 * With `apartMs`, a round that begins in `verify` asks one region after another, and stays open until it has asked all.
 *
 * Before it closes with a failure or a recovery, a round may ask borrowed places: see `second-opinion.ts`.
 *
 * `whom-to-ask.ts` picks the regions, `accept-vote.ts` admits their votes, and `close-round.ts` ends the round.
 *
 * A quarantined or drained region is a member that is never asked or waited for: it abstains.
 *
 * A phase lasts `jobMs + settleMs`. A vote exactly at the deadline still counts. An `up` that is slow,
 * or for only some addresses, is not plain and needs verification. An abstention is passed on to one
 * region, not to all, so that overloaded agents do not get even more jobs.
 */
import type { Member, Uuid7 } from '@trustmonitor/protocol';
import { change, copyRound, emit, type Draft } from './draft.ts';
import type { EngineEvent } from './events.ts';
import { leaves, membersInside } from './outside-regions.ts';
import { hasAskedAll, spareIdAt } from './overlap-timeouts.ts';
import { NO_ANSWER } from './second-opinion.ts';
import { requiredOf } from './decide-round.ts';
import { deferWhilePaused, describeCrowding, isRateLimited, wasReached } from './turned-away.ts';
import type { CountedVote, Hold, MonitorState, OpenRound, Phase } from './types.ts';
import { endHold, isHolding, isUnchanged, planHold } from './unchanged.ts';
import { close, closeIfDecided, takeOpinion } from './close-round.ts';
import { countVote } from './accept-vote.ts';
import {
  firstPrimary,
  inOrder,
  nextPrimary,
  rotates,
  unaskedOf,
  withRefused,
  type RoundDue,
} from './whom-to-ask.ts';

/** Opens a round, unless one is open. The membership and k are fixed here. */
export function openRound(draft: Draft, due: RoundDue): void {
  const { state } = draft;
  const at = state.clock;
  if (state.round !== null) {
    emit(draft, { type: 'round.skipped', round: due.round, open: state.round.id, at });
    return;
  }
  if (deferWhilePaused(draft)) return;
  const inside = membersInside(draft, due);
  const members = inOrder(inside.members);
  const required = requiredOf(state.config.policy.quorum, inside.members);
  const unasked = unaskedOf(members, withRefused(state, due), required);
  const mustAskAll = due.asksAll === true || (inside.asksAll && due.isAlone !== true);
  const asksOne = isSpaced(state) || (rotates(state, due) && !mustAskAll);
  const primary = asksOne ? firstPrimary(state, members, unasked) : undefined;
  const first = primary ? [primary] : members.filter(({ region }) => !unasked.includes(region));
  const apartMs = first.length > 1 ? due.apartMs : undefined;
  const hold = apartMs === undefined ? planHold(state, due, first) : undefined;
  const round: OpenRound = {
    id: due.round,
    openedAt: at,
    ...(state.incident !== null && due.waitedMs !== undefined && { waitedMs: due.waitedMs }),
    members,
    required,
    phase: 'verify',
    unasked,
    asked: [],
    votes: [],
    resendAt: null,
    deadlineAt: at,
    askedAt: at,
    ...(due.borrowed && { borrowed: due.borrowed }),
    ...(hold && { hold }),
    ...(apartMs !== undefined && { apartMs, patient: true }),
    ...(due.isCrowded === true && { isCrowded: true }),
  };
  change(draft, { round, wantsRoundAt: null });
  // Without members, or with fewer groups than k, there is nothing to ask for.
  if (closeIfDecided(draft, round)) return;
  if (primary === undefined) ask(draft, round, 'verify');
  else askInTurn(draft, round, primary);
}

/** Counts or refuses each vote, then decides the round if possible. */
export function castVotes(draft: Draft, round: Uuid7, votes: readonly CountedVote[]): void {
  const counted = votes.filter(
    (vote) => leaves(draft, round, vote) || countVote(draft, round, vote),
  );
  const hold = draft.state.round?.hold;
  if (hold !== undefined && !counted.every((vote) => isUnchanged(hold, vote)))
    endHold(draft, hold.failure !== undefined);
  const { round: open } = draft.state;
  if (open?.id !== round || counted.length === 0 || open.borrowing !== undefined) return;
  if (open.apartMs !== undefined && !hasAskedAll(open)) return;
  if (isSpaced(draft.state)) closeOrPassOn(draft, open);
  else if (open.phase === 'primary' && counted.some(isPlainUp)) close(draft, open, 'up');
  else if (open.phase === 'primary' && isRateLimited(open)) close(draft, open, 'unknown');
  else if (!closeIfDecided(draft, open) && open.phase === 'primary') askMore(draft, open);
}

export function hurry(draft: Draft, { isOverdue = false }: { readonly isOverdue?: boolean }): void {
  endHold(draft, !isOverdue);
  const { round } = draft.state;
  if (round?.hold !== undefined && round.borrowing === undefined) closeIfDecided(draft, round);
}

const isSpaced = ({ config }: MonitorState): boolean => config.spacingMs !== undefined;

function closeOrPassOn(draft: Draft, round: OpenRound): void {
  const { members, unasked, asked, votes } = round;
  const next = nextPrimary(members, [...unasked, ...asked], draft.state.rotation);
  if (next === undefined || wasReached({ votes })) closeIfDecided(draft, round, { final: true });
  else askInTurn(draft, round, next);
}

/** The next round begins after this region. */
function askInTurn(draft: Draft, round: OpenRound, member: Member): void {
  change(draft, { rotation: (round.members.indexOf(member) + 1) % round.members.length });
  ask(draft, round, 'primary', [member.region]);
}

/** Asks more regions when the primary's vote is not enough. */
function askMore(draft: Draft, round: OpenRound): void {
  const { members, unasked, asked, votes } = round;
  const next = nextPrimary(members, [...unasked, ...asked], draft.state.rotation);
  const hasAbstained = asked.length === 1 && votes.every(({ vote }) => vote === 'abstain');
  if (hasAbstained && next !== undefined) ask(draft, round, 'primary', [next.region]);
  else ask(draft, round, 'verify');
}

/** Ends the phase whose deadline lies before `at`; with `inclusive`, also one that is at it. */
export function endOverduePhase(draft: Draft, { inclusive }: { inclusive: boolean }): void {
  const { round, clock: at } = draft.state;
  if (round === null || at < round.deadlineAt || (at === round.deadlineAt && !inclusive)) return;
  if (round.borrowing !== undefined) takeOpinion(draft, NO_ANSWER);
  else if (isSpaced(draft.state)) closeOrPassOn(draft, round);
  else if (hasAskedAll(round)) closeIfDecided(draft, round, { final: true });
  else ask(draft, round, 'verify');
}

/** Lets a late round ask the other regions or, if it has, ask the next round ahead under the id `spare`. */
export function askEarly(draft: Draft, time: Extract<EngineEvent, { type: 'time' }>): void {
  const { round, clock: at, config } = draft.state;
  const openedAt = spareIdAt(draft.state, at);
  if (round === null || openedAt === null || at >= round.deadlineAt) return;
  const { members, required, unasked, asked, borrowed, ahead = [] } = round;
  const { spare } = time;
  // A round that is asked ahead asks the same regions, so there is none if one has been excluded since.
  const isOutdated =
    hasAskedAll(round) && unaskedOf(members, time, required).some((one) => asked.includes(one));
  if (spare === undefined || isOutdated) change(draft, { round: { ...round, patient: true } });
  else if (hasAskedAll(round)) {
    const same = {
      members,
      required,
      unasked,
      asked,
      phase: 'verify',
      ...(borrowed && { borrowed }),
    } as const;
    const next = { ...same, id: spare, openedAt, votes: [], ...timesOf(draft.state, 'verify') };
    change(draft, { round: { ...round, ahead: [...ahead, next] } });
    const job = { round: spare, phase: next.phase, at, expiresInMs: config.jobMs };
    emit(draft, { type: 'ask', ...job, regions: asked, early: 'ahead' });
  } else {
    const hedged = members.length - unasked.length - asked.length;
    // Without a report of an overdue probe, the primary's agent is silent, and nothing suggests that the target hangs.
    ask(draft, { ...round, hedged, ...(isHolding(draft.state) && { patient: true }) }, 'verify');
  }
}

/** Asks the silent regions again, at half time, if a job sent now could still be done. */
export function resendWhenDue(draft: Draft): void {
  const { round, clock: at } = draft.state;
  if (round === null || round.resendAt === null || at < round.resendAt) return;
  const answered = new Set(round.votes.map(({ region }) => region));
  const regions = round.asked.filter((region) => !answered.has(region));
  const expiresInMs = round.deadlineAt - draft.state.config.settleMs - at;
  change(draft, { round: { ...round, resendAt: null } });
  if (expiresInMs <= 0) return;
  const job = { round: round.id, regions, at, expiresInMs, ...describeCrowding(round) };
  emit(draft, { type: 'ask', phase: 'verify', ...job });
}

/** Starts a phase: `regions`, or all that were not asked yet, get a job. */
function ask(draft: Draft, round: OpenRound, phase: Phase, regions?: readonly string[]): void {
  const { clock: at, config } = draft.state;
  const isLeft = (region: string): boolean =>
    !round.asked.includes(region) && !round.unasked.includes(region);
  const left = regions ?? round.members.map(({ region }) => region).filter(isLeft);
  const nextAt = round.apartMs !== undefined && left.length > 1 ? at + round.apartMs : null;
  const asking = nextAt === null ? left : left.slice(0, 1);
  const asked = [...round.asked, ...asking];
  const times =
    nextAt === null
      ? timesOf(draft.state, phase)
      : { askedAt: at, resendAt: null, deadlineAt: nextAt };
  // Regions that are asked later are waited for.
  const hold = round.hold && (round.asked.length === 0 ? round.hold : { ...round.hold, forMs: 0 });
  const resendAt = times.resendAt && Math.max(times.resendAt, hold?.dueAt ?? 0);
  change(draft, {
    round: Object.assign(copyRound(round), { phase, asked }, times, hold && { hold, resendAt }),
  });
  emit(draft, {
    type: 'ask',
    round: round.id,
    phase,
    regions: asking,
    at,
    expiresInMs: config.jobMs,
    ...(round.hedged !== undefined && { early: 'hedge' }),
    ...describeCrowding(round),
    ...(hold !== undefined && hold.forMs > 0 && { hold: withoutDueAt(hold) }),
  });
}

const withoutDueAt = ({ dueAt: _dueAt, ...forAgents }: Hold): Omit<Hold, 'dueAt'> => forAgents;

/** The times of a phase that starts now. */
function timesOf(
  { clock: at, config }: MonitorState,
  phase: Phase,
): Pick<OpenRound, 'askedAt' | 'resendAt' | 'deadlineAt'> {
  const lastsMs = config.jobMs + config.settleMs;
  const resendAt = phase === 'verify' ? at + Math.ceil(lastsMs / 2) : null;
  return { askedAt: at, resendAt, deadlineAt: at + lastsMs };
}

function isPlainUp({ vote, slow, partly }: CountedVote): boolean {
  return vote === 'up' && !slow && partly !== true;
}
