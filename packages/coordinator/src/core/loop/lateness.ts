/** A histogram of how late rounds open, with buckets that metrics can export directly. */

/** Inclusive upper bounds in milliseconds. An extra bucket holds larger values. */
export const LATENESS_BOUNDS_MS = [
  1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000,
] as const;

export class Lateness {
  /** Non-cumulative counts: one per bound, plus the overflow bucket. */
  readonly counts: number[] = Array.from({ length: LATENESS_BOUNDS_MS.length + 1 }, () => 0);
  sumMs = 0;
  maxMs = 0;

  /** Time since the tick, in milliseconds; a round is never early. */
  observe(latenessMs: number): void {
    const ms = Math.max(0, latenessMs);
    const bucket = LATENESS_BOUNDS_MS.findIndex((bound) => ms <= bound);
    const index = bucket < 0 ? LATENESS_BOUNDS_MS.length : bucket;
    this.counts[index] = (this.counts[index] ?? 0) + 1;
    this.sumMs += ms;
    this.maxMs = Math.max(this.maxMs, ms);
  }

  get count(): number {
    return this.counts.reduce((sum, count) => sum + count, 0);
  }

  /**
   * Upper bound of the quantile's bucket in milliseconds, capped at the largest value seen. Returns
   * 0 if the histogram is empty.
   */
  quantile(q: number): number {
    const wanted = q * this.count;
    let seen = 0;
    for (const [i, count] of this.counts.entries()) {
      seen += count;
      if (seen >= wanted && seen > 0)
        return Math.min(LATENESS_BOUNDS_MS[i] ?? Infinity, this.maxMs);
    }
    return 0;
  }
}
