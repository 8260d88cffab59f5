/** Estimates when a disk is full at the present rate. Time is an argument. */
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
/** Each third of it includes one of the daily drops that retention makes. */
const LONGEST_MS = 3 * DAY_MS;
const WINDOWS_MS = [3 * MINUTE_MS, 15 * MINUTE_MS, 2 * HOUR_MS, LONGEST_MS];
/** A window predicts this many times its length: a quarter of an hour says nothing about next week. */
const REACH = 100;
const PARTS = 3;

interface Sample {
  readonly atMs: number;
  readonly freeBytes: number;
}

export class DiskForecast {
  #samples: Sample[] = [];

  /** `atMs` is monotonic. Keeps one sample a minute. */
  note(atMs: number, freeBytes: number): void {
    if (atMs - (this.#samples.at(-1)?.atMs ?? -Infinity) < MINUTE_MS) return;
    const oldestMs = atMs - LONGEST_MS - HOUR_MS;
    this.#samples = [...this.#samples.filter((one) => one.atMs >= oldestMs), { atMs, freeBytes }];
  }

  /** Infinity if the disk is not filling, or it is too early to tell. */
  get fullInMs(): number {
    return Math.min(...WINDOWS_MS.map((windowMs) => this.#fullInMs(windowMs)));
  }

  #fullInMs(windowMs: number): number {
    const last = this.#samples.at(-1);
    if (last === undefined) return Infinity;
    const first = this.#samples.findLastIndex(({ atMs }) => atMs <= last.atMs - windowMs);
    if (first < 0) return Infinity;
    const samples = this.#samples.slice(first);
    const edge = (part: number) => samples[Math.round(((samples.length - 1) * part) / PARTS)];
    const rates = Array.from({ length: PARTS }, (_, part) => rateOf(edge(part), edge(part + 1)));
    // The median ignores one large copy. The whole window accounts for space that was freed.
    const median = rates.toSorted((a, b) => a - b)[1] ?? 0;
    const rate = Math.min(median, rateOf(samples[0], last));
    const inMs = rate > 0 ? last.freeBytes / rate : Infinity;
    return inMs <= this.#reachMs(windowMs, last) ? inMs : Infinity;
  }

  /** Once the net rate of whole days is known, shorter windows see only as far as the next drop. */
  #reachMs(windowMs: number, last: Sample): number {
    const knowsDays = last.atMs - (this.#samples[0] ?? last).atMs >= LONGEST_MS;
    return Math.min(windowMs * REACH, knowsDays && windowMs < LONGEST_MS ? DAY_MS : Infinity);
  }
}

/** Bytes used per millisecond. */
function rateOf(from: Sample | undefined, to: Sample | undefined): number {
  if (from === undefined || to === undefined || to.atMs === from.atMs) return 0;
  return (from.freeBytes - to.freeBytes) / (to.atMs - from.atMs);
}
