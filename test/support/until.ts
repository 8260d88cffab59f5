/** Waiting for something to be true, and saying what was there instead when it never is. */
import { setTimeout as pause } from 'node:timers/promises';

/**
 * Looks follow each other after a tenth of the time waited so far: what is soon there is met soon, and a
 * long wait leaves the machine to what is waited for.
 */
const SOONEST_MS = 10;
const LATEST_MS = 250;
/** For what is refused until it is there: the API throttles a client that asks 20 times a second in vain. */
export const IN_VAIN_MS = 250;
/** Far above what anything takes: only what never comes is waited for that long. */
const DEFAULT_LIMIT_MS = 240_000;

/**
 * Asks `look` again and again until it returns something other than null or undefined.
 *
 * Throws after `limitMs` with `what` and the last error met on the way.
 */
export async function until<T>(
  what: string,
  look: () => Promise<T | null | undefined> | T | null | undefined,
  limitMs = DEFAULT_LIMIT_MS,
  atLeastMs = SOONEST_MS,
): Promise<T> {
  const startedAt = performance.now();
  let last: unknown;
  for (;;) {
    try {
      const found = await look();
      if (found !== null && found !== undefined) return found;
    } catch (error) {
      last = error;
    }
    const waitedMs = performance.now() - startedAt;
    if (waitedMs >= limitMs) {
      throw new Error(`waited ${limitMs} ms in vain for: ${what}`, { cause: last });
    }
    await pause(Math.max(atLeastMs, Math.min(waitedMs / 10, LATEST_MS)));
  }
}
