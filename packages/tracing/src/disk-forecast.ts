/** Estimates when a disk is full at the present rate. Time is an argument. */
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
/** Each third of it includes one of the daily drops that retention makes. */
const LONGEST_MS = 3 * DAY_MS;
const WINDOWS_MS = [3 * MINUTE_MS, 15 * MINUTE_MS, 2 * HOUR_MS, 14 * HOUR_MS, LONGEST_MS];
/** A window predicts this many times its length: a day takes a trend of two hours, a week one of 14. */
const REACH = 12;
const PARTS = 3;
export const HYSTERESIS = 2;

interface Sample {
  readonly atMs: number;
  readonly freeBytes: number;
}

export interface Forecast {
  readonly fullInMs: number;
  readonly bytesPerMs: number;
}

export class DiskForecast {
  #samples: Sample[] = [];

  /** `atMs` is monotonic. Keeps one sample a minute. */
  note(atMs: number, freeBytes: number): void {
    if (atMs - (this.#samples.at(-1)?.atMs ?? -Infinity) < MINUTE_MS) return;
    const oldestMs = atMs - LONGEST_MS - HOUR_MS;
    this.#samples = [...this.#samples.filter((one) => one.atMs >= oldestMs), { atMs, freeBytes }];
  }

  /**
   * Null unless a lasting trend fills the disk within `withinMs`. A forecast that `isRaised` already is
   * withdrawn only when it is far off, so that it does not flap.
   */
  predict(withinMs: number, isRaised = false): Forecast | null {
    const last = this.#samples.at(-1);
    if (last === undefined) return null;
    for (const windowMs of WINDOWS_MS) {
      const bytesPerMs = this.#measureRate(windowMs, last, isRaised);
      const fullInMs = last.freeBytes / bytesPerMs;
      const limitMs =
        Math.min(withinMs, this.#reachMs(windowMs, last)) * (isRaised ? HYSTERESIS : 1);
      if (bytesPerMs > 0 && fullInMs <= limitMs) return { fullInMs, bytesPerMs };
    }
    return null;
  }

  #measureRate(windowMs: number, last: Sample, isRaised: boolean): number {
    const first = this.#samples.findLastIndex(({ atMs }) => atMs <= last.atMs - windowMs);
    if (first < 0) return 0;
    const samples = this.#samples.slice(first);
    const edge = (part: number) => samples[Math.round(((samples.length - 1) * part) / PARTS)];
    const rates = Array.from({ length: PARTS }, (_, part) => rateOf(edge(part), edge(part + 1)));
    // A trend shows in every part, unlike a few large copies. One calm part does not end it.
    const [slowest = 0, median = 0] = rates.toSorted((a, b) => a - b);
    return Math.min(isRaised ? median : slowest, rateOf(samples[0], last));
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
