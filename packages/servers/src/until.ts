import { setTimeout as pause } from 'node:timers/promises';

const POLL_MS = 10;

/** Polls until `probe` returns a value; undefined after `withinMs`, or once `giveUp` aborts. */
export async function until<T>(
  probe: () => Promise<T | undefined>,
  limits: { readonly withinMs: number; readonly giveUp?: AbortSignal | undefined },
): Promise<T | undefined> {
  const deadline = performance.now() + limits.withinMs;
  for (;;) {
    const found = await probe();
    if (found !== undefined) return found;
    if (limits.giveUp?.aborted === true || performance.now() >= deadline) return undefined;
    await pause(POLL_MS);
  }
}
