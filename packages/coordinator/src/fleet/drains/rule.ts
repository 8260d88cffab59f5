/**
 * Whether a region can be drained. Pure.
 *
 * A drained region abstains but stays a member, so k is unchanged: at least k voting groups must
 * remain.
 */
import { isPush, matchRegions, requiredVotes, type Member } from '@trustmonitor/protocol';

/** Probed monitors with the same regions and quorum. */
export interface Jury {
  readonly regions: readonly string[];
  readonly quorum: string;
  readonly monitors: number;
  /** The id of one of them. */
  readonly example: string;
}

export interface Undecided extends Jury {
  readonly required: number;
  /** Voting groups that are left. */
  readonly left: number;
}

/**
 * The juries that would lose their quorum without `region`. `enrolled`: all regions; `silent`:
 * those that already have no vote.
 */
export function undecidedWithout(
  region: string,
  juries: readonly Jury[],
  enrolled: readonly Member[],
  silent: ReadonlySet<string>,
): Undecided[] {
  const probing = enrolled.filter((member) => !isPush(member));
  return juries.flatMap((jury): Undecided[] => {
    const members = matchRegions(jury.regions, probing);
    if (members.every((member) => member.region !== region)) return [];
    const required = requiredOf(jury, countGroups(members));
    const others = members.filter((one) => one.region !== region && !silent.has(one.region));
    const left = countGroups(others);
    return left < required ? [{ ...jury, required, left }] : [];
  });
}

/** An unreachable quorum does not block a drain. */
function requiredOf({ quorum }: Jury, groups: number): number {
  try {
    return requiredVotes(quorum, groups);
  } catch {
    return 0;
  }
}

export function countGroups(members: readonly Member[]): number {
  return new Set(members.map(({ group }) => group)).size;
}
