/**
 * Counts a round's votes by voting group.
 *
 * A group has one vote, however many regions it has: `up` or `down` if its voting regions agree, otherwise `mixed`,
 * which counts for neither side. Abstaining and silent regions cast no vote. Votes that name the step at which
 * they failed agree only if it is the same.
 */
import {
  isTrustMonitorError,
  requiredVotes,
  type Member,
  type QuorumRule,
  type Verdict,
} from '@trustmonitor/protocol';
import type { CountedVote } from './types.ts';

interface GroupTally {
  ups: number;
  downs: number;
  /** The steps at which `downs` failed. */
  steps: (number | undefined)[];
  slow: number;
  /** Of `ups`, those that hold for some addresses only. */
  partly: number;
  /** Regions that may still vote. */
  open: number;
}

/**
 * The verdict from at most one vote per region, or `pending` while an outstanding vote could change it. With `final`,
 * missing votes are abstentions; `unasked` regions always are.
 *
 * The rules, in order: k groups are down; fewer than k groups voted; any vote is down or only partly up; otherwise at
 * least k groups are up. A rule decides early if no outstanding vote can affect it.
 */
export function decideRound(
  members: readonly Member[],
  votes: readonly CountedVote[],
  required: number,
  { final, unasked = [] }: { readonly final: boolean; readonly unasked?: readonly string[] },
): Verdict | 'pending' {
  const mayVote = ({ region }: Member): boolean => !final && !unasked.includes(region);
  const groups = [...tally(members, votes, mayVote).values()];
  const count = (test: (group: GroupTally) => boolean): number => groups.filter(test).length;

  const decided = groups.filter((group) => isDown(group) && group.open === 0);
  if (mostAtOneStep(decided) >= required) return 'down';
  if (mostAtOneStep(groups.filter(mayFail)) >= required) return 'pending';

  const hasCast = (group: GroupTally): boolean => group.ups + group.downs > 0;
  if (count((group) => hasCast(group) || group.open > 0) < required) return 'unknown';
  if (count(hasCast) < required) return 'pending';

  if (count(hasFailure) > 0) return 'partial';
  if (count((group) => group.open > 0) > 0) return 'pending';
  const slow = count((group) => group.slow > 0 && group.slow === group.ups);
  return slow * 2 > count(hasCast) ? 'degraded' : 'up';
}

/** Whether the round is `down`, or the outstanding votes can make it so. */
export function mayBeDown(
  members: readonly Member[],
  votes: readonly CountedVote[],
  required: number,
  unasked: readonly string[],
): boolean {
  const groups = tally(members, votes, ({ region }) => !unasked.includes(region));
  return mostAtOneStep([...groups.values()].filter(mayFail)) >= required;
}

/** The most of these groups that fail at one step, or still may. */
function mostAtOneStep(groups: readonly GroupTally[]): number {
  const countAt = (step: number | undefined): number =>
    groups.filter(({ steps }) => steps.every((one) => one === step)).length;
  let most = countAt(undefined);
  for (const { steps } of groups) {
    if (steps[0] !== undefined) most = Math.max(most, countAt(steps[0]));
  }
  return most;
}

function isDown({ downs, ups }: GroupTally): boolean {
  return downs > 0 && ups === 0;
}

function mayFail(group: GroupTally): boolean {
  return isDown(group) || (group.ups === 0 && group.open > 0);
}

function hasFailure({ downs, partly }: GroupTally): boolean {
  return downs > 0 || partly > 0;
}

/** The groups that saw a failure: those that are down, that are mixed, and that are partly up. */
export function failingGroups(members: readonly Member[], votes: readonly CountedVote[]): string[] {
  return [...tally(members, votes)].filter(([, group]) => hasFailure(group)).map(([name]) => name);
}

/** The groups of which no region cast a vote. */
export function silentGroups(members: readonly Member[], votes: readonly CountedVote[]): string[] {
  return [...tally(members, votes)]
    .filter(([, { ups, downs }]) => ups + downs === 0)
    .map(([name]) => name);
}

/**
 * k for the full membership, at least 1. An unreachable or invalid quorum yields more than the number of groups, so
 * the round can only be `unknown`.
 */
export function requiredOf(rule: QuorumRule, members: readonly Member[]): number {
  const groups = new Set(members.map(({ group }) => group)).size;
  try {
    return Math.max(1, requiredVotes(rule, groups));
  } catch (error) {
    if (isTrustMonitorError(error)) return groups + 1;
    throw error;
  }
}

function tally(
  members: readonly Member[],
  votes: readonly CountedVote[],
  mayVote: (member: Member) => boolean = () => false,
): Map<string, GroupTally> {
  const groups = new Map<string, GroupTally>();
  for (const member of members) {
    const { region, group } = member;
    const sum = groups.get(group) ?? { ups: 0, downs: 0, steps: [], slow: 0, partly: 0, open: 0 };
    groups.set(group, sum);
    const cast = votes.findLast((vote) => vote.region === region);
    if (cast === undefined) sum.open += mayVote(member) ? 1 : 0;
    else if (cast.vote === 'down') {
      sum.downs += 1;
      sum.steps.push(cast.step);
    } else if (cast.vote === 'up') {
      sum.ups += 1;
      if (cast.slow) sum.slow += 1;
      if (cast.partly === true) sum.partly += 1;
    }
  }
  return groups;
}
