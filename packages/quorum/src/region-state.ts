/**
 * A monitor's confirmed state in one region, from that region's own votes. A change takes as many votes, over as long
 * a time, as a change of the monitor's state.
 *
 *     null, unobserved -- one `up` ------------------------------> up
 *     any              -- confirmed failures --------------------> down
 *     any              -- confirmed refusals (`refusals.ts`) ----> refused
 *     down, refused    -- confirmed `up` ------------------------> up
 *     down             -- it is lost, drained or removed --------> unobserved
 *     up               -- it is lost, drained or removed --------> null
 *
 * Null: nothing is confirmed, and the monitor's verdict stands for the region.
 */
import type { Member } from '@trustmonitor/protocol';
import { extraRounds } from './grey-failure.ts';
import type { MonitorState, RegionState, RoundTimes, Sight } from './types.ts';

/** Longer than an agent takes to restart, so that an update does not end an outage. */
const LOST_AFTER_MS = 60_000;
const LOST_AFTER_ROUNDS = 2;

export function newRegion({ region, group }: Member, { id, closedAt }: RoundTimes): RegionState {
  return { region, group, state: null, round: id, heardAt: closedAt, missed: 0 };
}

export function hear(
  known: RegionState,
  sight: Sight,
  round: RoundTimes,
  { config: { policy }, grey }: MonitorState,
): RegionState {
  const { region, group, state, streak, failing = { since: round.openedAt, votes: 0 } } = known;
  if (state === 'refused' && sight === state && streak === undefined) return known;
  const heard: RegionState = {
    ...newRegion({ region, group }, round),
    state,
    round: known.round,
    ...(sight === 'down' && { failing: { ...failing, votes: failing.votes + 1 } }),
    ...(sight !== 'down' && (state === 'down' || known.sawEnd) && { sawEnd: true }),
    ...(state === 'unobserved' && known.isPast && { isPast: true }),
  };
  if (sight === state) return heard;
  const next =
    streak?.towards === sight
      ? { ...streak, votes: streak.votes + 1 }
      : { towards: sight, round: round.id, firstAt: round.closedAt, votes: 1 };
  const needed = sight === 'up' ? policy.recoverRounds : policy.confirmRounds + extraRounds(grey);
  const isConfirmed =
    (sight === 'up' && (state === null || state === 'unobserved')) ||
    (next.votes >= needed && round.closedAt - next.firstAt >= policy.confirmAfterMs);
  return isConfirmed ? { ...heard, state: sight, round: next.round } : { ...heard, streak: next };
}

/** The round has no vote of the region. `isGone`: it could not be asked. */
export function miss(known: RegionState, round: RoundTimes, isGone: boolean): RegionState {
  if (isResting(known)) return known;
  const missed = known.missed + 1;
  const isLost = missed >= LOST_AFTER_ROUNDS && round.closedAt - known.heardAt >= LOST_AFTER_MS;
  if (!isGone && !isLost) return { ...known, missed };
  const lost = newRegion(known, round);
  if (known.sawEnd && known.state !== 'refused') return { ...lost, sawEnd: true };
  if (known.state === 'down') return { ...lost, state: 'unobserved' };
  return known.state === 'up' ? lost : withoutStreak(known);
}

export function withoutStreak(known: RegionState): RegionState {
  const { streak: _streak, failing: _failing, ...rest } = known;
  return rest;
}

/** A state that may last for months, and so must not keep the monitor's rounds from being steady. */
export const isResting = ({ state, streak }: RegionState): boolean =>
  (state === 'refused' || state === 'unobserved') && streak === undefined;

export const isUnsettled = ({ state, streak }: RegionState): boolean =>
  state === 'down' || streak !== undefined;
