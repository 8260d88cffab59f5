/**
 * Whether a region can be drained. Pure.
 *
 * A drained region abstains but stays a member, so k is unchanged: at least k voting groups must
 * remain.
 */
import { isPush, matchRegions, requiredVotes, type Member } from '@trustmonitor/protocol';

/** Probed monitors with the same regions and quorum. */
export interface QuorumGroup {
  readonly regions: readonly string[];
  readonly quorum: string;
  readonly monitors: number;
  /** The id of one of them. */
  readonly example: string;
}

export interface Undecided extends QuorumGroup {
  readonly required: number;
  /** Voting groups that are left. */
  readonly left: number;
}

/**
 * The quorum groups that would lose their quorum without `region`. `enrolled`: all regions; `silent`:
 * those that already have no vote.
 */
export function undecidedWithout(
  region: string,
  quorumGroups: readonly QuorumGroup[],
  enrolled: readonly Member[],
  silent: ReadonlySet<string>,
): Undecided[] {
  const probing = enrolled.filter((member) => !isPush(member));
  return quorumGroups.flatMap((quorumGroup): Undecided[] => {
    const members = matchRegions(quorumGroup.regions, probing);
    if (members.every((member) => member.region !== region)) return [];
    const required = requiredOf(quorumGroup, countGroups(members));
    const others = members.filter((one) => one.region !== region && !silent.has(one.region));
    const left = countGroups(others);
    return left < required ? [{ ...quorumGroup, required, left }] : [];
  });
}

/** An unreachable quorum does not block a drain. */
function requiredOf({ quorum }: QuorumGroup, groups: number): number {
  try {
    return requiredVotes(quorum, groups);
  } catch {
    return 0;
  }
}

export function countGroups(members: readonly Member[]): number {
  return new Set(members.map(({ group }) => group)).size;
}
