/** Which outages stand for others, by the truth alone. */
import { find, type Moment, type Target } from './night.ts';

/** A member that has its own `alerts` always pages. */
export const isSpare = ({ id, hasOwnAlerts }: Target, all: readonly Target[]): boolean =>
  !hasOwnAlerts &&
  all.some(
    (whole) =>
      whole.members.includes(id) &&
      (whole.toWake || whole.inboxes?.has('pager')) &&
      !whole.down &&
      !whole.isMuted &&
      !whole.isUnobserved,
  );

/** The target, and all that can share a fault with it. */
export function listLinked(moment: Moment, id: string): Target[] {
  const isAbove = (one: Target, other: Target): boolean =>
    one.needs.includes(other.id) ||
    one.members.includes(other.id) ||
    one.about?.includes(other.id) === true ||
    one.symptomOf === other.id;
  const linked = new Set([find(moment, id) ?? []].flat());
  for (const one of linked)
    for (const other of moment.targets)
      if (isAbove(one, other) || isAbove(other, one) || (one.site && one.site === other.site))
        linked.add(other);
  return [...linked];
}

/** A dependency that fails in some regions explains no failure in others. */
const failsWherever = ({ regions }: Target, other: Target): boolean =>
  regions === undefined || other.regions?.every((one) => regions.includes(one)) === true;

const nameLink = (...two: Target[]) => two.map(({ down }) => down?.faults).join(' ');

/** Whether people know of its fault. `linked` collects the outages that were one fault at some time. */
export function isKnown(
  page: Target,
  all: readonly Target[],
  isHeard: (chain: readonly Target[], covers: boolean) => boolean,
  linked: Set<string>,
): boolean {
  const ask = (one: Target, seen: readonly Target[], mayBeMuted: boolean): boolean => {
    if (!one.down || seen.includes(one) || page.members.includes(one.id)) return false;
    if (!mayBeMuted) linked.add(nameLink(page, one));
    const isObserved = !one.isUnobserved || one.members.includes(page.id);
    // A team answers for what depends on it, but not for another team's outage beside its own.
    const isAnswered = mayBeMuted ? one.ack || one.isMuted : one.ack && one.team === page.team;
    if (isObserved && (isHeard([...seen, one], mayBeMuted) || isAnswered)) return true;
    return all.some((other) => {
      const isAbove =
        (one.needs.includes(other.id) && failsWherever(other, one)) ||
        one.symptomOf === other.id ||
        other.members.includes(one.id);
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
