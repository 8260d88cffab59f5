/** The one way for a test to wait for a value. It needs no test runner, so set-up and benchmarks use it too. */
import { setTimeout as pause } from 'node:timers/promises';

const SOONEST_MS = 20;
/** The delay between polls is a share of the time waited so far, so short waits end promptly and long ones use little CPU. */
const PACES = {
  inMemory: { share: 0.2, latestMs: 100 },
  // Five polls of the API a second take more CPU than a whole network that checks a monitor each second.
  asking: { share: 0.5, latestMs: 600 },
};
/** A poll that runs a command, or any on a starved machine, is followed by a rest of twice its time, up to this. */
const LONGEST_REST_MS = 3_000;
/** For polls that fail until ready: the API throttles 20 failed requests a second. */
export const IN_VAIN_MS = 250;
/** Far above any normal wait, so only a real failure reaches it. */
const DEFAULT_LIMIT_MS = 240_000;

/**
 * Polls `look` until it returns something other than null, undefined, false or 0. An error counts as "not yet".
 *
 * @throws Error after `limitMs`, with `what` and the last error as its cause.
 */
export async function until<T>(
  what: string,
  look: () => Promise<T | null | undefined | false | 0> | T | null | undefined | false | 0,
  limitMs = DEFAULT_LIMIT_MS,
  atLeastMs = SOONEST_MS,
): Promise<T> {
  const startedAt = performance.now();
  let last: unknown;
  let pace = PACES.inMemory;
  for (;;) {
    const lookedAt = performance.now();
    try {
      const looking = look();
      if (looking instanceof Promise) pace = PACES.asking;
      const found = await looking;
      if (found !== null && found !== undefined && found !== false && found !== 0) return found;
    } catch (error) {
      last = error;
    }
    const waitedMs = performance.now() - startedAt;
    if (waitedMs >= limitMs) {
      throw new Error(`waited ${limitMs} ms in vain for: ${what}`, { cause: last });
    }
    const restMs = Math.min(2 * (performance.now() - lookedAt), LONGEST_REST_MS);
    await pause(Math.max(atLeastMs, restMs, Math.min(waitedMs * pace.share, pace.latestMs)));
  }
}
