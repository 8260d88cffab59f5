/**
 * Tracks stalls of this process: suspended, starved of CPU, or busy. A target is not charged for a
 * stall before its request was sent or after its response arrived.
 *
 * Stalls are detected by a late timer tick, which runs only while there are watchers.
 */
const TICK_MS = 25;
/** Shorter ones are how every busy process is; together they would keep real outages unseen. */
const SHORTEST_MS = 75;
/** An attempt takes five minutes at most, and looks at no more than its own time. */
const KEPT_MS = 300_000;

interface Stall {
  readonly from: number;
  readonly to: number;
}

let stalls: Stall[] = [];
let watchers = 0;
let timer: NodeJS.Timeout | undefined;
let expectedAt = 0;

/** Returns how to end it. */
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
    if (watchers === 0) clearInterval(timer);
  };
}

/** Stalled milliseconds between two monotonic times. */
export function stalledMs(from: number, until: number): number {
  // The tick of a stall that has just ended may be due and not have come yet.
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
  if (now - expectedAt < SHORTEST_MS) return;
  stalls = stalls.filter(({ to }) => now - to < KEPT_MS);
  stalls.push({ from: expectedAt, to: now });
  expectedAt = now + TICK_MS;
}
