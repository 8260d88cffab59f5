/** Lets background work wait while checks are late. */
import { setTimeout as sleep } from 'node:timers/promises';

/** Above the length of a busy turn, which counts as lag: otherwise a large network's work would always wait. */
const LATE_MS = 500;
const POLL_MS = 25;

/**
 * Waits for the decision loop to catch up, but at most `limitMs`, so that the work advances even on
 * an overloaded coordinator.
 */
export async function yieldToChecks(lagMs: () => number, limitMs: number): Promise<void> {
  const endsAt = performance.now() + limitMs;
  while (lagMs() > LATE_MS && performance.now() < endsAt) await sleep(POLL_MS);
}
