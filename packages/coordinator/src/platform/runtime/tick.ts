/**
 * The tick that background jobs share. Waking a process costs more than most of their runs do, so waits of
 * whole seconds end together, on whole seconds of the monotonic clock.
 */
const TICK_MS = 1_000;
/** A timer can fire this much before its tick. */
const EARLY_MS = 2;

/** Shortens a wait of whole seconds, by less than one, so that it ends on a tick. Leaves others as they are. */
export function untilTick(waitMs: number, nowMs = performance.now()): number {
  if (waitMs % TICK_MS !== 0) return waitMs;
  return Math.floor((nowMs + EARLY_MS + waitMs) / TICK_MS) * TICK_MS - Math.floor(nowMs);
}
