import type { Member } from '@trustmonitor/protocol';
import { requiredOf } from './decide-round.ts';

/** Whether these regions belong to more than half of the members' voting groups. Regions of one group count once. */
export function isMajority(members: readonly Member[], regions: readonly string[]): boolean {
  const among = members.filter(({ region }) => regions.includes(region));
  return new Set(among.map(({ group }) => group)).size >= requiredOf('majority', members);
}
