/** Delays the coordinator's background jobs. */
import type { Delays } from './delays.ts';

/** A background job waits for a whole second of the monotonic clock: see `tick.ts` in the coordinator. */
const TICK_MS = 1_000;
const COORDINATOR = /coordinator\/(dist|src)\//;

/** Returns a function that undoes it. */
export function delayJobs(delays: Delays): () => void {
  const original = globalThis.setTimeout;
  globalThis.setTimeout = new Proxy(original, {
    apply(target, self, [run, waitMs, ...rest]: unknown[]) {
      // A stack trace is costly, so it only rules out timers that end on a tick by chance.
      const isJob = endsOnTick(waitMs) && COORDINATOR.test(new Error().stack?.split('\n')[2] ?? '');
      const delayedMs = isJob ? waitMs + delays.next('job') : waitMs;
      return Reflect.apply(target, self, [run, delayedMs, ...rest]) as unknown;
    },
  });
  return () => {
    globalThis.setTimeout = original;
  };
}

/** The clock may have gone on by a millisecond since the wait was calculated. */
function endsOnTick(waitMs: unknown): waitMs is number {
  return typeof waitMs === 'number' && (Math.floor(performance.now()) + waitMs) % TICK_MS <= 1;
}
