/**
 * Maps rounds to traces (https://www.w3.org/TR/trace-context).
 *
 * Every process derives the trace id from the round's id, so messages and records need no field for tracing.
 */
import type { Uuid7 } from '../schema.ts';

export function traceIdOf(round: Uuid7): string {
  return round.replaceAll('-', '');
}
