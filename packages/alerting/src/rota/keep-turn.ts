/**
 * Turns are counted from a rotation's start, so one person more or fewer would hand over the present turn. An offset
 * prevents that: it is the place in `people` from which the turns are counted.
 */
import { wallTimeOf } from '../wall-time.ts';
import type { Turns } from './shifts-and-handovers.ts';

const beginAt = (people: readonly string[], place: number): string[] => [
  ...people.slice(place % people.length),
  ...people.slice(0, place % people.length),
];

export const withOffset = (turns: Turns | null, offset: number): Turns | null =>
  turns && { ...turns, people: beginAt(turns.people, offset) };

/**
 * The offset after an edit. A new order of the same people is meant to move turns, and so is a new start or length.
 * Who has left is replaced by the one who has taken their place in the list, or else by the next.
 */
export function keepTurn(
  before: Turns | null,
  after: Turns | null,
  offset: number,
  nowMs: number,
): number {
  if (
    before === null ||
    after?.startWallMs !== before.startWallMs ||
    after.everyMs !== before.everyMs
  )
    return 0;
  const [was, is] = [before.people, after.people];
  if (was.toSorted().join() === is.toSorted().join()) return offset;
  const turn = Math.floor(
    (wallTimeOf(nowMs, before.timezone) - before.startWallMs) / before.everyMs,
  );
  if (turn < 0) return 0;
  const circle = beginAt(was, turn + offset);
  const next = circle.find((person) => is.includes(person));
  if (next === undefined || (next !== circle[0] && was.length === is.length))
    return offset % is.length;
  // Somebody may have several turns in a circle.
  const place = (turn + offset) % was.length;
  const kept = is[place] === next ? place : is.indexOf(next);
  return (kept - (turn % is.length) + is.length) % is.length;
}
