/** When rounds are due: pure arithmetic on the interval, so that ticks never drift. */
import { fnv1a, RESULT_BEAT_MS } from '@trustmonitor/protocol';
import { LONGEST_HOLD_MS } from '@trustmonitor/quorum';

export interface Scheduled {
  readonly id: string;
  readonly intervalMs: number;
}

/** How long a result that changes nothing may wait. One whose probe runs across a beat takes the next. */
export const unchangedHoldMs = (intervalMs: number): number =>
  Math.min(RESULT_BEAT_MS + LONGEST_HOLD_MS, intervalMs / 4);

/**
 * The first tick of a monitor after `afterMs`.
 *
 * Ticks fall on multiples of the interval plus an offset derived from the monitor's id. This
 * spreads load evenly over the interval, even after a restart or takeover.
 */
export function nextTick(monitor: string, intervalMs: number, afterMs: number): number {
  const offset = fnv1a(monitor) % intervalMs;
  return (Math.floor((afterMs - offset) / intervalMs) + 1) * intervalMs + offset;
}

export const isTick = ({ id, intervalMs }: Scheduled, atMs: number): boolean =>
  nextTick(id, intervalMs, atMs - 1) === atMs;

/** Ticks that passed without a round between `dueMs` and `nowMs`, not counting the one at `dueMs`. */
export function missedTicks(intervalMs: number, dueMs: number, nowMs: number): number {
  return nowMs <= dueMs ? 0 : Math.floor((nowMs - dueMs) / intervalMs);
}
