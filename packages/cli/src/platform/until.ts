/** Polling, for conditions without an event. */
import { setTimeout as pause } from 'node:timers/promises';

const POLL_MS = 100;

/** Polls until `probe` returns a value; null on timeout. Rejects on an abort or a probe error. */
export async function until<T>(
  probe: () => Promise<T | null>,
  { withinMs, signal }: { withinMs: number; signal?: AbortSignal },
): Promise<T | null> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    signal?.throwIfAborted();
    const found = await probe();
    if (found !== null) return found;
    if (performance.now() >= deadline) return null;
    await pause(POLL_MS, undefined, { signal }).catch(() => undefined);
  }
}
