/** Who takes part in a round: the enrolled regions that can run the check, and outside places that give a second opinion. */
import type { CheckDefinition, Member, Monitor, Uuid7 } from '@trustmonitor/protocol';
import type { Borrowed } from '@trustmonitor/quorum';
import { listMembers } from './scheduler.ts';

/** Excludes regions from rounds and votes from counting. */
export interface Exclusions {
  /** Quarantined regions, used only if a round cannot do without them. */
  readonly regions: ReadonlySet<string>;
  /** Drained regions, never used however few others remain. */
  readonly drained: ReadonlySet<string>;
  /** Regions whose agents report that they cannot run this check. They are not members. */
  unable?(check: CheckDefinition): ReadonlySet<string>;
  /** Regions whose agents are too old for this check. They are not members and get no jobs. */
  unaware?(monitor: Monitor): ReadonlySet<string>;
  /** Whether this is a probation round, which decides nothing. */
  isProbation(round: Uuid7): boolean;
}

export interface SecondOpinionSource {
  /** The places that may verify the monitor's failures and recoveries. */
  borrowedFor(monitor: Monitor): Borrowed | undefined;
}

/** A new round's members, and those of them that are not to be asked. */
export function chooseRegions(
  monitor: Monitor,
  enrolled: readonly Member[],
  exclusions: Exclusions,
): { members: Member[]; quarantined: string[]; drained: string[] } {
  const unaware = exclusions.unaware?.(monitor) ?? [];
  const unable = new Set([...(exclusions.unable?.(monitor.check) ?? []), ...unaware]);
  return {
    members: ableAmong(listMembers(monitor, enrolled), unable),
    quarantined: [...exclusions.regions],
    drained: [...exclusions.drained, ...unaware],
  };
}

/** If no region can run the check, all are asked so that they report why. */
function ableAmong(members: Member[], unable: ReadonlySet<string>): Member[] {
  if (unable.size === 0) return members;
  const able = members.filter(({ region }) => !unable.has(region));
  return able.length > 0 ? able : members;
}
