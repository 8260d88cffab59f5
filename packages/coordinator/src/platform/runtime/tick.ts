/**
 * The tick that background jobs share. Waking a process costs more than most of their runs do, so waits of
 * whole seconds end together, on whole seconds of the monotonic clock.
 */
export const TICK_MS = 1_000;
/** Every fifth tick is a beat, on which the slower jobs meet. */
export const BEAT_MS = 5_000;
/** A timer can fire this much before its tick. */
const EARLY_MS = 2;

/** Shortens a wait of whole seconds, by less than one, so that it ends on a tick. Leaves others as they are. */
export function untilTick(waitMs: number, nowMs = performance.now()): number {
  return align(waitMs, TICK_MS, nowMs);
}

/** The same for a wait of whole beats. */
export function untilBeat(waitMs: number): number {
  return waitMs === 0 ? 0 : align(waitMs, BEAT_MS, performance.now());
}

function align(waitMs: number, stepMs: number, nowMs: number): number {
  if (waitMs % stepMs !== 0) return waitMs;
  return Math.floor((nowMs + EARLY_MS + waitMs) / stepMs) * stepMs - Math.floor(nowMs);
}
