/**
 * Tracks stalls of this process: suspended, starved of CPU, or busy. A target is not charged for a
 * stall before its request was sent or after its response arrived.
 *
 * Stalls are detected by a late timer tick, which runs only while there are watchers.
 */
const TICK_MS = 25;
/** Shorter stalls are normal under load, and counting them would mask real outages. */
const MIN_STALL_MS = 75;
/** The maximum duration of an attempt. */
const RETENTION_MS = 300_000;

interface Stall {
  readonly from: number;
  readonly to: number;
}

let stalls: Stall[] = [];
let watchers = 0;
let timer: NodeJS.Timeout | undefined;
let expectedAt = 0;

/** Returns a function that stops watching. */
export function watchStalls(): () => void {
  watchers += 1;
  if (watchers === 1) {
    expectedAt = performance.now() + TICK_MS;
    timer = setInterval(tick, TICK_MS);
    timer.unref();
  }
  let isWatching = true;
  return () => {
    if (!isWatching) return;
    isWatching = false;
    watchers -= 1;
    if (watchers > 0) return;
    // No tick follows to record a stall that has just ended.
    noteStall(performance.now());
    clearInterval(timer);
  };
}

/** Stalled milliseconds between two monotonic times. */
export function stalledMs(from: number, until: number): number {
  // A stall may have just ended, before its tick has run.
  if (watchers > 0) noteStall(until);
  let ms = 0;
  // Newest first: usually there is none since `from`.
  for (let i = stalls.length - 1; i >= 0; i -= 1) {
    const stall = stalls[i];
    if (stall === undefined || stall.to <= from) break;
    ms += Math.max(0, Math.min(until, stall.to) - Math.max(from, stall.from));
  }
  return ms;
}

function tick(): void {
  const now = performance.now();
  noteStall(now);
  expectedAt = now + TICK_MS;
}

function noteStall(now: number): void {
  if (now - expectedAt < MIN_STALL_MS) return;
  stalls = stalls.filter(({ to }) => now - to < RETENTION_MS);
  stalls.push({ from: expectedAt, to: now });
  expectedAt = now + TICK_MS;
}
