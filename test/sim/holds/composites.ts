/** Which members of a composite a person answers for by acknowledging it. */
import type { Target } from './night.ts';
import { MINUTE } from './people.ts';

const isSplitOff = ({ down }: Target): boolean => down?.faults[0]?.endsWith(' apart') === true;

/** It is in the group of another composite, which was down first. */
const isTaken = ({ id }: Target, whole: Target, all: readonly Target[]): boolean =>
  all.some(
    (other) =>
      other.id !== whole.id &&
      other.members.includes(id) &&
      (other.down?.sinceMs ?? Infinity) <= (whole.down?.sinceMs ?? 0),
  );

/** Not another team's or composite's, one that is split from it, or one that has failed together with an outsider, or may have long before. */
export function goesWith(part: Target, whole: Target, all: readonly Target[]): boolean {
  if (part.team !== whole.team || isSplitOff(part) || isSplitOff(whole)) return false;
  if (isTaken(part, whole, all)) return false;
  const isOld = (part.down?.sinceMs ?? 0) < (whole.down?.sinceMs ?? 0) - MINUTE;
  return all
    .filter(({ id }) => id !== whole.id && !whole.members.includes(id))
    .every(({ down }) => !down?.faults.some((fault) => isOld || part.down?.faults.includes(fault)));
}
