/** Polls for a condition, and reports the last error on timeout. */
import { setTimeout as pause } from 'node:timers/promises';

/**
 * The polling delay is a fifth of the time waited so far, so short waits end promptly and long ones
 * use little CPU.
 */
const SOONEST_MS = 20;
const LATEST_MS = 250;
/** Delay for polls that fail until ready: the API throttles at 20 failed requests a second. */
export const IN_VAIN_MS = 250;
/** Far above any normal wait, so only a real failure reaches it. */
const DEFAULT_LIMIT_MS = 240_000;

/**
 * Polls `look` until it returns something other than null or undefined.
 *
 * Throws after `limitMs` with `what` and the last error.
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
    await pause(Math.max(atLeastMs, Math.min(waitedMs / 5, LATEST_MS)));
  }
}
