/**
 * Overlaps the waits for a target that hangs. With the default settings:
 *
 *     0 s      the primary is asked
 *     1.75 s   its probe is overdue (`late-answers.ts`), so the others are asked     the hedge
 *     6.75 s   `confirmAfterMs` later, all are asked for the confirming round        asked ahead
 *     11.75 s  the first round closes `down`, and the confirming round opens
 *     16.75 s  that closes `down`, and the incident opens
 *
 * Lateness only causes requests: quorum and confirmation count the same votes as ever. A round that was asked ahead
 * collects votes, but opens only when the one before it closes with a failure, and is dropped otherwise. So rounds
 * are decided and recorded one after another, which verifiers demand. They also demand that a round opens within
 * 5 s of its id's time, so its id is dated shortly before the previous round's deadline.
 */
import type { Verdict } from '@trustmonitor/protocol';
import { extraRounds } from './grey-failure.ts';
import { lateAfterMs } from './late-answers.ts';
import { confirmedStateOf, hasConfirmedState, stateOf } from './confirmed-state.ts';
import { agreeingRounds } from './streak.ts';
import { mayBeDown } from './decide-round.ts';
import type { ClosedRound, MonitorState, OpenRound } from './types.ts';

/** A round opens at most this long after its id's time. */
export const OPENS_WITHIN_MS = 5_000;
/** Of that, the part left for a coordinator that notices the previous round's deadline late. */
const SLACK_MS = 1_000;
/** Verifiers take a vote from two minutes before its round; half of that is left for agents' clocks. */
const LONGEST_LEAD_MS = 60_000;
/** Even without `confirmAfterMs`, a confirmation is a later look. */
const SHORTEST_GAP_MS = 250;
/** A quicker failure gains nothing from overlapping. */
const SLOW_MS = 1_000;

/** When the open round next asks for more because it is late; null if it will not. */
export function lateAt(state: MonitorState): number | null {
  const { round, config, unknown } = state;
  if (round === null || config.overlaps !== true || round.patient === true) return null;
  // New and undecided monitors wait: they come in thousands when agents are overloaded.
  if (!hasConfirmedState(state) || confirmedStateOf(state) === 'down' || unknown !== null)
    return null;
  const { hold, openedAt } = round;
  if (!hasAskedAll(round)) return Math.max(openedAt + lateAfterMs(state), hold?.dueAt ?? 0);
  // No agent has said that its probe is overdue, so it is the agents that are silent, and not the target.
  return hold?.overdueAfterMs !== undefined && hold.forMs > 0 ? null : aheadAt(state, round);
}

/** If the open round is late at `at`, the time for the id of a round that is asked ahead; else null. */
export function spareIdAt(state: MonitorState, at: number): number | null {
  if (state.round === null || at < (lateAt(state) ?? Infinity)) return null;
  return Math.max(at, earliestOpening(state.round));
}

export function hasAskedAll({ asked, unasked, members }: OpenRound): boolean {
  return asked.length + unasked.length === members.length;
}

/** The open round, or one that was asked ahead of it. */
export function roundOf({ round }: MonitorState, id: string): OpenRound | undefined {
  return round?.id === id ? round : round?.ahead?.find((next) => next.id === id);
}

/** Until when a round whose verdict is certain stays open. */
export function staysOpenUntil(state: MonitorState, round: OpenRound, verdict: Verdict): number {
  if (verdict !== 'down' && verdict !== 'partial') return 0;
  return Math.max(spannedAt(state, round, verdict), successorAt(state, round));
}

/** A failure that was slow to show is confirmed from when it was asked for, not from when it showed. */
export function slowSince(state: MonitorState, round: OpenRound): Pick<ClosedRound, 'askedAt'> {
  const { askedAt, openedAt } = round;
  const isSlow = askedAt < openedAt || state.clock - askedAt >= SLOW_MS;
  return state.config.overlaps === true && isSlow ? { askedAt } : {};
}

/** When the last confirming round may be asked, if `first` began the streak. */
export function confirmsFrom({ config }: MonitorState, first: ClosedRound): number {
  const beganAt = first.verdict === 'down' ? (first.askedAt ?? first.closedAt) : first.closedAt;
  return beganAt + config.policy.confirmAfterMs;
}

/** How long a first round that asks all regions can be silent, and its last confirming round still be asked on time. */
export function longestSilenceMs(state: MonitorState): number {
  if (state.config.overlaps !== true || confirmedStateOf(state) === 'down') return Infinity;
  const { confirmRounds, confirmAfterMs } = state.config.policy;
  const gaps = confirmRounds + extraRounds(state.grey) - 2;
  return Math.max(lateAfterMs(state), confirmAfterMs - gaps * SHORTEST_GAP_MS);
}

/** Spaces the missing rounds evenly, as `confirm-change.ts` does for those that do not overlap. */
function aheadAt(state: MonitorState, round: OpenRound): number | null {
  const { members, votes, required, unasked, ahead = [], askedAt, openedAt } = round;
  if (!mayBeDown(members, votes, required, unasked)) return null;
  const { confirmRounds, confirmAfterMs } = state.config.policy;
  const agreeing = state.streak?.towards === 'down' ? failedRounds(state) : [];
  const [first] = agreeing;
  const lastAt = (ahead.at(-1) ?? round).askedAt;
  const finalAt = first === undefined ? askedAt + confirmAfterMs : confirmsFrom(state, first);
  const counted = agreeing.length + 1 + ahead.length;
  const missing = Math.max(
    confirmRounds + extraRounds(state.grey) - counted,
    lastAt < finalAt ? 1 : 0,
  );
  if (missing === 0) return null;
  const isKnownSlow = askedAt - openedAt >= SLOW_MS || first?.askedAt !== undefined;
  return Math.max(
    lastAt + Math.max(SHORTEST_GAP_MS, Math.ceil((finalAt - lastAt) / missing)),
    isKnownSlow ? 0 : askedAt + lateAfterMs(state),
    round.hold?.dueAt ?? 0,
    earliestOpening(round) - LONGEST_LEAD_MS,
  );
}

/** The earliest opening of a further round that can still be in time when the last one runs to its deadline. */
function earliestOpening(round: OpenRound): number {
  const last = round.ahead?.at(-1) ?? round;
  return Math.max(last.openedAt + 1, last.deadlineAt + SLACK_MS - OPENS_WITHIN_MS);
}

/** A record must show `confirmAfterMs` between two closes, also if the later round was the quicker one. */
function spannedAt(state: MonitorState, round: OpenRound, verdict: 'down' | 'partial'): number {
  const [first] = failedRounds(state);
  if (first === undefined || stateOf(verdict) !== state.streak?.towards) return 0;
  if (round.askedAt < confirmsFrom(state, first)) return 0;
  return first.closedAt + state.config.policy.confirmAfterMs;
}

/** Waits until the round that was asked ahead may open, unless asking again would be quicker. */
function successorAt({ clock }: MonitorState, { ahead, askedAt }: OpenRound): number {
  const opensAt = ahead?.[0]?.openedAt ?? 0;
  return opensAt - clock <= clock - askedAt ? opensAt : 0;
}

function failedRounds(state: MonitorState): readonly ClosedRound[] {
  return state.streak === null ? [] : agreeingRounds(state.streak, confirmedStateOf(state));
}
