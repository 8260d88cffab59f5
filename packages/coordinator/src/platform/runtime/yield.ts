/**
 * Keeps long work from holding up checks, which share its thread.
 *
 * Long work runs in slices on this thread, because a lasting worker thread would cost a small network a second heap.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

/** Above the length of a busy turn, which counts as lag: otherwise a large network's work would always wait. */
const LATE_MS = 500;
const POLL_MS = 25;
/** Work that takes less never waits. */
const FREE_MS = 2;
const SLICE_MS = 5;
const LONGEST_REST_MS = 100;

/**
 * Waits for the decision loop to catch up, but at most `limitMs`, so that the work advances even on
 * an overloaded coordinator.
 */
export async function yieldToChecks(lagMs: () => number, limitMs: number): Promise<void> {
  const endsAt = performance.now() + limitMs;
  while (lagMs() > LATE_MS && performance.now() < endsAt) await sleep(POLL_MS);
}

/** One queue for the process: if each request yielded by itself, 40 of them would run 40 slices in a row. */
const waiting: (() => void)[] = [];
let isServing = false;

let urgentCount = 0;

/** While urgent work is under way, long work gets at most half of the thread. */
export async function runUrgently<T>(work: () => Promise<T>): Promise<T> {
  urgentCount += 1;
  try {
    return await work();
  } finally {
    urgentCount -= 1;
  }
}

/**
 * Gives out one slice for each turn of the event loop. A commit takes dozens of round trips, and each would wait
 * for a slice, so urgent work gets a rest after each that is as long as the slice was.
 */
async function serve(): Promise<void> {
  isServing = true;
  await nextTurn();
  while (waiting.length > 0) {
    const startMs = performance.now();
    waiting.shift()?.();
    await nextTurn();
    const endMs = performance.now();
    const restsUntilMs = endMs + Math.min(endMs - startMs, LONGEST_REST_MS);
    while (isUrgentUnderWay() && performance.now() < restsUntilMs) await sleep(1);
  }
  isServing = false;
}

const isUrgentUnderWay = (): boolean => urgentCount > 0;

/**
 * Returns what long work awaits between two steps. It waits only once the work's slice is used up. The first wait
 * is at the front of the queue, so that short work, such as writing an alert, passes long work.
 */
export function startSlices(): () => Promise<void> {
  let endsAt = performance.now() + FREE_MS;
  let isNew = true;
  return async () => {
    if (performance.now() < endsAt) return;
    await new Promise<void>((resolve) => {
      if (isNew) waiting.unshift(resolve);
      else waiting.push(resolve);
      if (!isServing) void serve();
    });
    isNew = false;
    endsAt = performance.now() + SLICE_MS;
  };
}

/** For one long step that cannot be divided: resolves in a turn of the event loop that no other long work has. */
export function awaitSlice(): Promise<void> {
  return new Promise((resolve) => {
    waiting.push(resolve);
    if (!isServing) void serve();
  });
}

/** Like `items.map(work)`, in slices. */
export async function mapInSlices<T, R>(items: Iterable<T>, work: (item: T) => R): Promise<R[]> {
  const pause = startSlices();
  const done: R[] = [];
  for (const item of items) {
    await pause();
    done.push(work(item));
  }
  return done;
}
