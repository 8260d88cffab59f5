/** Which members of a composite a person answers for by acknowledging it. */
import type { Target } from './night.ts';

type OfTeam = Target & { readonly team: string };

const isSplitOff = ({ down }: Target): boolean => down?.faults[0]?.endsWith(' apart') === true;

/** Not another team's, one that is split from it, or one that has failed together with an outsider. */
export function goesWith(part: OfTeam, whole: OfTeam, all: readonly Target[]): boolean {
  if (part.team !== whole.team || isSplitOff(part) || isSplitOff(whole)) return false;
  return all
    .filter(({ id }) => id !== whole.id && !whole.members.includes(id))
    .every(({ down }) => !down?.faults.some((fault) => part.down?.faults.includes(fault)));
}
