/** How late this process's timers fire: above a limit, what a probe measured is our own delay. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { systemClocks, type LocalClocks } from './clock.ts';

export type LoopDelay = ReturnType<typeof watchLoopDelay>;

const RESOLUTION_MS = 10;
const WINDOW_MS = 1_000;
/** A probe takes five minutes at most. */
const WINDOWS_KEPT = 310;
/** More than normal drift: the machine was suspended, or its clock was set. */
const CLOCKS_APART_MS = 1_000;

/**
 * Two histograms are reset alternately, so that the older one always covers a full window: a
 * histogram misses the stall during which it was reset.
 */
export function watchLoopDelay(clocks: LocalClocks = systemClocks) {
  let older = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  let newer = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  older.enable();
  newer.enable();
  const ended: { readonly at: number; readonly worstUs: number }[] = [];
  let offsetMs = clocks.wall() - clocks.monotonic();

  /** The monotonic clock stops during suspend; the wall clock does not. */
  const sleptUs = (): number => {
    const apartMs = Math.abs(clocks.wall() - clocks.monotonic() - offsetMs);
    return apartMs > CLOCKS_APART_MS ? Math.round(apartMs * 1_000) : 0;
  };
  const latestUs = (): number => Math.max(latenessUs(older.max), sleptUs());

  const turn = setInterval(() => {
    ended.push({ at: clocks.monotonic(), worstUs: latestUs() });
    if (ended.length > WINDOWS_KEPT) ended.shift();
    offsetMs = clocks.wall() - clocks.monotonic();
    older.reset();
    [older, newer] = [newer, older];
  }, WINDOW_MS);
  turn.unref();

  return {
    /**
     * Maximum delay in microseconds over the last one to two seconds, or from `since` (monotonic
     * milliseconds). System suspend counts as delay.
     */
    worstUs(since = Infinity): number {
      let worst = latestUs();
      // Called for every probe, so it visits only the windows that ended since.
      for (let i = ended.length - 1; i >= 0; i -= 1) {
        const window = ended[i];
        if (window === undefined || window.at < since) break;
        worst = Math.max(worst, window.worstUs);
      }
      return worst;
    },
    stop() {
      clearInterval(turn);
      older.disable();
      newer.disable();
    },
  };
}

/** The histogram holds nanoseconds between two ticks, so it counts the planned pause as well. */
function latenessUs(maxNs: number): number {
  return Math.max(0, Math.round(maxNs / 1_000) - RESOLUTION_MS * 1_000);
}
