/**
 * Latencies as counts in log-spaced buckets (DDSketch, VLDB 2019): any two histograms can be
 * merged, of regions as of periods, and a quantile of the merged one is off by at most
 * `RELATIVE_ERROR` of its value. Averages of quantiles have no such bound.
 *
 * Bucket i holds (GAMMA^(i-1), GAMMA^i] microseconds. The SQL function `latency_bucket` says the
 * same.
 */
export const RELATIVE_ERROR = 0.02;
const GAMMA = (1 + RELATIVE_ERROR) / (1 - RELATIVE_ERROR);
const LOG_GAMMA = Math.log(GAMMA);

/** Beyond it (7 million years) everything is in one bucket. */
const LAST_BUCKET = 1_000;

/** Sparse: buckets in ascending order, and how many latencies each holds. */
export interface Histogram {
  readonly buckets: readonly number[];
  readonly counts: readonly number[];
}

export const EMPTY_HISTOGRAM: Histogram = { buckets: [], counts: [] };

/** The bucket of a latency in whole microseconds; anything below 1 us counts as 1 us. */
export function bucketOf(latencyUs: number): number {
  return Math.min(Math.ceil(Math.log(Math.max(latencyUs, 1)) / LOG_GAMMA), LAST_BUCKET);
}

/** A bucket's range in microseconds: (`lower`, `upper`]. */
export function boundsOf(bucket: number): { readonly lower: number; readonly upper: number } {
  return { lower: bucket === 0 ? 0 : GAMMA ** (bucket - 1), upper: GAMMA ** bucket };
}

export function histogramOf(latenciesUs: readonly number[]): Histogram {
  const byBucket = new Map<number, number>();
  for (const bucket of latenciesUs.map(bucketOf))
    byBucket.set(bucket, (byBucket.get(bucket) ?? 0) + 1);
  return histogramFrom(byBucket);
}

export function mergeHistograms(histograms: readonly Histogram[]): Histogram {
  // Tens of thousands of buckets for one view of 90 days: an array by bucket needs no hashing or sorting.
  let [first, last] = [LAST_BUCKET, 0];
  for (const { buckets } of histograms) {
    for (const bucket of buckets) {
      if (bucket < first) first = bucket;
      if (bucket > last) last = bucket;
    }
  }
  const sums = Array<number>(Math.max(0, last - first + 1)).fill(0);
  for (const { buckets, counts } of histograms) {
    for (let i = 0; i < buckets.length; i++) {
      const place = (buckets[i] ?? 0) - first;
      sums[place] = (sums[place] ?? 0) + (counts[i] ?? 0);
    }
  }
  const merged = { buckets: [] as number[], counts: [] as number[] };
  for (let bucket = first; bucket <= last; bucket++) {
    const count = sums[bucket - first] ?? 0;
    if (count === 0) continue;
    merged.buckets.push(bucket);
    merged.counts.push(count);
  }
  return merged;
}

export function histogramFrom(byBucket: ReadonlyMap<number, number>): Histogram {
  const sorted = [...byBucket].toSorted(([a], [b]) => a - b);
  return { buckets: sorted.map(([bucket]) => bucket), counts: sorted.map(([, count]) => count) };
}

export function countOf({ counts }: Histogram): number {
  let sum = 0;
  for (const count of counts) sum += count;
  return sum;
}

/**
 * Microseconds within `RELATIVE_ERROR` of the latency at rank `ceil(q * count)`, and within half
 * a microsecond more for rounding; null of an empty histogram. 0 < q <= 1.
 */
export function quantile(
  histogram: Histogram,
  q: number,
  count = countOf(histogram),
): number | null {
  const rank = Math.ceil(q * count);
  let seen = 0;
  for (let i = 0; i < histogram.buckets.length; i++) {
    const bucket = histogram.buckets[i] ?? 0;
    seen += histogram.counts[i] ?? 0;
    // The one value that is within the error of both ends of the bucket.
    if (seen >= rank) return Math.round((2 * GAMMA ** bucket) / (GAMMA + 1));
  }
  return null;
}
