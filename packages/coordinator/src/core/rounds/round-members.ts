/** Who takes part in a round: the enrolled regions that can run the check, and outside places that give a second opinion. */
import {
  isProbed,
  type CheckDefinition,
  type Member,
  type Monitor,
  type Uuid7,
} from '@trustmonitor/protocol';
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
  /** Whether it is too early after a start to know who can run this check. */
  awaitsAbilities?(monitor: Monitor): boolean;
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
): { members: readonly Member[]; quarantined: string[]; drained: string[] } {
  const unaware = exclusions.unaware?.(monitor) ?? [];
  const unable = [...(exclusions.unable?.(monitor.check) ?? []), ...unaware];
  return {
    members: ableAmong(recallMembers(monitor, enrolled), unable),
    quarantined: [...exclusions.regions],
    drained: [...exclusions.drained, ...unaware],
  };
}

/** By a monitor's list of regions, which most monitors share (`shared-values.ts`). */
const matched = new WeakMap<object, Record<'enrolled' | 'members', readonly Member[]>>();

function recallMembers(monitor: Monitor, enrolled: readonly Member[]): readonly Member[] {
  if (!isProbed(monitor.check)) return listMembers(monitor, enrolled);
  const known = matched.get(monitor.regions);
  if (known?.enrolled === enrolled) return known.members;
  const members = listMembers(monitor, enrolled);
  matched.set(monitor.regions, { enrolled, members });
  return members;
}

/** If no region can run the check, all are asked so that they report why. */
function ableAmong(members: readonly Member[], unable: readonly string[]): readonly Member[] {
  if (unable.length === 0) return members;
  const able = members.filter(({ region }) => !unable.includes(region));
  return able.length > 0 ? able : members;
}
