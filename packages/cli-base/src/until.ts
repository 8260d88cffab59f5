/** Polling, for conditions without an event. */
import { setTimeout as pause } from 'node:timers/promises';
import { stretchIfStarved } from '@trustmonitor/timeouts';

const POLL_MS = 100;
const SLOWEST_POLL_MS = 1_000;

export interface Limits {
  readonly withinMs: number;
  readonly signal?: AbortSignal;
  /** By which `withinMs` passes. */
  readonly clock?: () => Promise<number> | number;
}

/** Polls until `probe` returns a value; null on timeout. Rejects on an abort or a probe error. */
export async function until<T>(
  probe: () => Promise<T | null>,
  { withinMs, signal, clock = () => performance.now() }: Limits,
): Promise<T | null> {
  const beganAt = performance.now();
  const deadline = (await clock()) + withinMs;
  for (;;) {
    signal?.throwIfAborted();
    const found = await probe();
    if (found !== null) return found;
    if ((await clock()) >= deadline) return null;
    // On a slow machine, frequent polls would take the CPU time from what they wait for.
    const pauseMs = Math.min(SLOWEST_POLL_MS, POLL_MS + (performance.now() - beganAt) / 20);
    await pause(stretchIfStarved(pauseMs), undefined, { signal }).catch(() => undefined);
  }
}
