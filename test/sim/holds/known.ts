/** Which outages stand for others, by the truth alone. */
import type { Target } from './night.ts';

export const isSpare = ({ id }: Target, all: readonly Target[]): boolean =>
  all.some(
    (whole) =>
      whole.members.includes(id) &&
      whole.toWake &&
      !whole.down &&
      !whole.isMuted &&
      !whole.isUnobserved,
  );

const nameLink = (...two: Target[]) => two.map(({ down }) => down?.faults).join(' ');

/** Whether people know of its fault. `linked` collects the outages that were one fault at some time. */
export function isKnown(
  page: Target,
  all: readonly Target[],
  isHeard: (chain: readonly Target[]) => boolean,
  linked: Set<string>,
): boolean {
  const ask = (one: Target, seen: readonly Target[], mayBeMuted: boolean): boolean => {
    if (!one.down || seen.includes(one) || page.members.includes(one.id)) return false;
    if (!mayBeMuted) linked.add(nameLink(page, one));
    const isObserved = !one.isUnobserved || one.members.includes(page.id);
    // A team answers for what depends on it, but not for another team's outage beside its own.
    const isAnswered = mayBeMuted ? one.ack || one.isMuted : one.ack && one.team === page.team;
    if (isObserved && (isHeard([...seen, one]) || isAnswered)) return true;
    return all.some((other) => {
      const isAbove =
        [...one.needs, one.symptomOf].includes(other.id) || other.members.includes(one.id);
      return (
        (isAbove || linked.has(nameLink(one, other)) || failedWith(one, other, all)) &&
        ask(other, [...seen, one], mayBeMuted && isAbove)
      );
    });
  };
  return ask(page, [], true);
}

function failedWith(one: Target, other: Target, all: readonly Target[]): boolean {
  // A composite fails with whatever took its members down.
  const members = all.filter(({ id }) => one.members.includes(id));
  if (members.some((part) => part.needs.includes(other.id) || failedWith(part, other, all)))
    return true;
  if (one.members.some((id) => other.members.includes(id))) return true;
  return one.down?.faults.some((fault) => other.down?.faults.includes(fault)) === true;
}
