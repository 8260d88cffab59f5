/** Maps rounds to traces (https://www.w3.org/TR/trace-context). */
import type { Uuid7 } from '../schema.ts';

export function traceIdOf(round: Uuid7): string {
  return round.replaceAll('-', '');
}
