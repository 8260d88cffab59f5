/** The length of one person's turn in a rotation. */
import type { Rotation } from './on-call.ts';
import { DAY_MS, HOUR_MS, parseDuration } from '../values/duration.ts';
import { badField } from '../parsing/bad-field.ts';

/** Longer than any change of the clocks, so that handovers keep their order. */
const SHORTEST_TURN_MS = 4 * HOUR_MS;
const LONGEST_TURN_MS = 31 * DAY_MS;

export const isTurnLength = (ms: number): boolean =>
  ms >= SHORTEST_TURN_MS && ms <= LONGEST_TURN_MS && ms % HOUR_MS === 0;

/** In ms. Throws `input.invalid` for the field `every`. */
export function parseTurn(every: NonNullable<Rotation['every']>): number {
  const everyMs = parseDuration(every, '/every');
  if (!isTurnLength(everyMs)) {
    throw badField('/every', 'must be whole hours from 4h to 31d, such as 12h or 7d');
  }
  return everyMs;
}
