/**
 * Streaks: consecutive rounds that disagree with the confirmed state.
 *
 * Verdicts are ordered `up` < `partial` < `down` (`degraded` is an `up`). A streak is a run of decided
 * rounds that are all worse, or all better, than the confirmed state. Any other decided round ends it.
 * `unknown` rounds are skipped. A change of membership restarts the count, so that a record has a
 * single membership.
 *
 * The latest round sets the streak's direction. Counting back from it, rounds agree while they are
 * *at least as far* from the confirmed state:
 *
 *     from up     down, partial          two agree on partial, which down implies
 *                 partial, down          one agrees on down
 *                 partial, down, down    two agree on down
 *     from down   up, partial            two agree on partial
 *                 partial, up            one agrees on up
 *
 * So an outage of varying severity is never mistaken for health, nor rated worse than all agreeing
 * rounds support. Towards `partial`, one group must also fail in every round. Failures that move
 * between groups are handled by `grey-failure.ts`.
 */
import type { DecisionPolicy } from '@trustmonitor/protocol';
import { stateOf } from './confirmed-state.ts';
import { failingGroups } from './decide-round.ts';
import type { ClosedRound, ConfirmedState, Streak } from './types.ts';

const SEVERITY = { up: 0, partial: 1, down: 2 } as const satisfies Record<ConfirmedState, number>;

/**
 * A streak can grow without end only while `confirmAfterMs` spans many intervals. Its first
 * rounds and its latest are then all that matters.
 */
const MAX_ROUNDS = 64;

/** Appends a round that differs from the confirmed state `from`. `transient` is the number of rounds that drop out. */
export function extendStreak(
  streak: Streak | null,
  round: ClosedRound,
  from: ConfirmedState,
): { streak: Streak; transient: number } {
  const towards = stateOfRound(round);
  const earlier = streak?.rounds ?? [];
  const last = earlier.at(-1);
  const all = last !== undefined && sameMembers(last, round) ? [...earlier, round] : [round];
  // A later partial may build on rounds that the present direction does not count.
  const since = agreeingSince(all, towards, from);
  const kept = all.slice(Math.min(since, agreeingSince(all, 'partial', from)));
  const rounds = bounded(kept, agreeingSince(kept, towards, from));
  const firstAt = all[since]?.closedAt ?? round.closedAt;
  return { streak: { towards, rounds, firstAt }, transient: all.length - kept.length };
}

/** The rounds of the streak that agree with its direction, oldest first. */
export function agreeingRounds(streak: Streak, from: ConfirmedState): readonly ClosedRound[] {
  return streak.rounds.slice(agreeingSince(streak.rounds, streak.towards, from));
}

/**
 * Whether the rounds are enough in number and span `afterMs`.
 *
 * The span is from the close of the first to the close of the last: a record states these two
 * instants and no others, so the verifier can apply the same rule to the millisecond. A first
 * failure was seen no later than its round's close, so this is never the laxer reading.
 */
export function isConfirmed(
  agreeing: readonly ClosedRound[],
  threshold: number,
  afterMs: number,
): boolean {
  const first = agreeing[0];
  const last = agreeing.at(-1);
  if (first === undefined || last === undefined) return false;
  return agreeing.length >= threshold && last.closedAt - first.closedAt >= afterMs;
}

/** The minimal rounds that satisfy the policy: the first for the span, and the latest for the count. */
export function decidingRounds(
  agreeing: readonly ClosedRound[],
  policyRounds: number,
  afterMs: number,
): readonly ClosedRound[] {
  // One round spans no time.
  const count = Math.max(policyRounds, afterMs > 0 ? 2 : 1);
  if (count === 1) return agreeing.slice(-1);
  return [...agreeing.slice(0, 1), ...agreeing.slice(1).slice(1 - count)];
}

/** Groups that fail in each of the rounds. */
export function failingThroughout(rounds: readonly ClosedRound[]): string[] {
  const [first, ...rest] = rounds.map((round) => failingGroups(round.members, round.votes));
  return (first ?? []).filter((group) => rest.every((groups) => groups.includes(group)));
}

/** How many rounds in a row confirm a change: the failure threshold if it is for the worse, else the recovery threshold. */
export function thresholdFor(
  policy: DecisionPolicy,
  from: ConfirmedState,
  towards: ConfirmedState,
): number {
  return SEVERITY[towards] > SEVERITY[from] ? policy.confirmRounds : policy.recoverRounds;
}

function stateOfRound({ verdict }: ClosedRound): ConfirmedState {
  return verdict === 'unknown' ? 'up' : stateOf(verdict);
}

function sameMembers(a: ClosedRound, b: ClosedRound): boolean {
  const names = ({ members }: ClosedRound): string =>
    members.map(({ region, group }) => `${region}:${group}`).join();
  return names(a) === names(b);
}

/** The index from which all rounds agree with `towards`; the number of rounds if none does. */
function agreeingSince(
  rounds: readonly ClosedRound[],
  towards: ConfirmedState,
  from: ConfirmedState,
): number {
  const worse = SEVERITY[towards] > SEVERITY[from];
  const agrees = (round: ClosedRound): boolean => {
    const beyond = SEVERITY[stateOfRound(round)] - SEVERITY[towards];
    return worse ? beyond >= 0 : beyond <= 0;
  };
  let since = rounds.length;
  while (since > 0) {
    const candidate = rounds.slice(since - 1);
    if (candidate[0] === undefined || !agrees(candidate[0])) break;
    if (worse && towards === 'partial' && failingThroughout(candidate).length === 0) break;
    since -= 1;
  }
  return since;
}

/** Drops the oldest round that is neither the first of the streak nor of those that agree. */
function bounded(rounds: readonly ClosedRound[], since: number): readonly ClosedRound[] {
  if (rounds.length <= MAX_ROUNDS) return rounds;
  return rounds.toSpliced(since + 1 < rounds.length / 2 ? since + 1 : 1, 1);
}
