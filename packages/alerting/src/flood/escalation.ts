/** How long a ban lasts: for clients of a monitored service, and for callers of the API. */
import { MINUTE_MS } from '@trustmonitor/protocol';

export interface Escalation {
  /** For the first offence, the second, and so on; the last repeats. `Infinity` is permanent. */
  readonly banLengthsMs: readonly number[];
  /** An offence this long after the last ban ended is a first one again. */
  readonly forgiveMs: number;
}

export interface Ban {
  readonly offence: number;
  readonly until: number;
  readonly reason: string;
}

export const FLOOD_ESCALATION: Escalation = {
  banLengthsMs: [10 * MINUTE_MS, 30 * MINUTE_MS, 120 * MINUTE_MS, Infinity],
  forgiveMs: 7 * 24 * 60 * MINUTE_MS,
};

/** The ban for an offence now. `last` is null if there was none, or it was lifted. */
export function banAfter(
  last: Pick<Ban, 'offence' | 'until'> | null,
  at: number,
  reason: string,
  { banLengthsMs, forgiveMs }: Escalation,
): Ban {
  const offence = last === null || at > last.until + forgiveMs ? 1 : last.offence + 1;
  const lengthMs = banLengthsMs[Math.min(offence, banLengthsMs.length) - 1] ?? 0;
  return { offence, until: at + lengthMs, reason };
}

/** Lengths that double, up to a limit. */
export function doubling(firstMs: number, longestMs: number): number[] {
  return firstMs >= longestMs ? [longestMs] : [firstMs, ...doubling(2 * firstMs, longestMs)];
}
