/** When rounds are due: pure arithmetic on the interval, so that ticks never drift. */
import { fnv1a } from '@trustmonitor/protocol';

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

/** Ticks that passed without a round between `dueMs` and `nowMs`, not counting the one at `dueMs`. */
export function missedTicks(intervalMs: number, dueMs: number, nowMs: number): number {
  return nowMs <= dueMs ? 0 : Math.floor((nowMs - dueMs) / intervalMs);
}

/** Where a monitor's schedule resumes after a restart or takeover. */
export interface Resumption {
  /** The next round's tick; in the past if it is overdue. */
  readonly nextTickAt: number;
  /** Whether the round should open without waiting for a tick. */
  readonly isUrgent: boolean;
  /** Ticks that will get no round. */
  readonly missed: number;
}

/**
 * A monitor that is not steady, or has missed two or more ticks, gets one round as soon as
 * possible. Others keep their schedule, so that a takeover does not probe half the network in one
 * second.
 */
export function resumeSchedule(
  monitor: { readonly id: string; readonly intervalMs: number },
  before: { readonly lastRoundAtMs: number; readonly isSteady: boolean },
  nowMs: number,
): Resumption {
  const { id, intervalMs } = monitor;
  const due = nextTick(id, intervalMs, before.lastRoundAtMs);
  if (!before.isSteady) return { nextTickAt: Math.min(due, nowMs), isUrgent: true, missed: 0 };
  if (due > nowMs) return { nextTickAt: due, isUrgent: false, missed: 0 };
  if (nowMs - due >= intervalMs) return { nextTickAt: due, isUrgent: true, missed: 0 };
  return { nextTickAt: nextTick(id, intervalMs, nowMs), isUrgent: false, missed: 1 };
}
