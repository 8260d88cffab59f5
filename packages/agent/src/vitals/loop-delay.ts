/** How late this process's timers fire: above a limit, what a probe measured is our own delay. */
import type { DelayMeter } from '@trustmonitor/probes';
import { systemClocks, type LocalClocks } from './clock.ts';
import { Turns } from './turns.ts';

export type LoopDelay = ReturnType<typeof watchLoopDelay>;

/** While a probe runs. Between probes one sample a second is enough, and saves most of an idle agent's CPU time. */
export const RESOLUTION_MS = 10;
const IDLE_RESOLUTION_MS = 1_000;
const RECENT_MS = 2_000;
/** More than normal drift: the machine was suspended, or its clock was set. */
const CLOCKS_APART_MS = 1_000;

export function watchLoopDelay(clocks: LocalClocks = systemClocks) {
  /** Each is the worst since its time, so they fall from first to last, and stay few. */
  const peaks: { readonly at: number; readonly delayMs: number }[] = [];
  let offsetMs = clocks.wall() - clocks.monotonic();
  let dueAt = Infinity;
  let timer: NodeJS.Timeout | undefined;
  let probes = 0;
  let isFine = false;
  let isStopped = false;
  const turns = new Turns(() => dueAt);

  /** Includes a stall that has just ended. The monotonic clock stops during suspend; the wall clock does not. */
  function currentMs(now: number): number {
    const apartMs = Math.abs(clocks.wall() - now - offsetMs);
    return Math.max(now - dueAt, apartMs > CLOCKS_APART_MS ? apartMs : 0);
  }

  function sample(): void {
    const now = clocks.monotonic();
    const delayMs = currentMs(now);
    offsetMs = clocks.wall() - now;
    while ((peaks.at(-1)?.delayMs ?? Infinity) <= delayMs) peaks.pop();
    peaks.push({ at: now, delayMs });
    isFine = probes > 0;
    const waitMs = isFine ? RESOLUTION_MS : IDLE_RESOLUTION_MS;
    dueAt = now + waitMs;
    clearTimeout(timer);
    if (!isStopped) timer = setTimeout(sample, waitMs).unref();
  }
  sample();

  return {
    /** Samples finely until `probe` has ended. */
    async during<T>(probe: () => Promise<T>): Promise<T> {
      probes += 1;
      if (!isFine) sample();
      turns.watch();
      try {
        return await probe();
      } finally {
        probes -= 1;
        if (probes === 0) turns.rest();
      }
    },
    /** Only `during` a probe. */
    startMeter: (): DelayMeter => turns.startMeter(),
    /**
     * Maximum delay in microseconds over the last two seconds, or from `since` (monotonic
     * milliseconds). System suspend counts as delay.
     */
    worstUs(since = clocks.monotonic() - RECENT_MS): number {
      const peakMs = peaks.find(({ at }) => at > since)?.delayMs ?? 0;
      return Math.round(Math.max(peakMs, currentMs(clocks.monotonic())) * 1_000);
    },
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}
