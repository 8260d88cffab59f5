/** Scraped metrics, independent of the exposition format. */

export type Labels = Readonly<Record<string, string>>;

/** Observations in (`lower`, `upper`] since the process started. */
export interface Bucket {
  readonly lower: number;
  readonly upper: number;
  readonly count: number;
}

export interface Series {
  readonly name: string;
  readonly labels: Labels;
  /** For counters and gauges. */
  readonly value: number;
  /** For histograms, ascending; otherwise empty. */
  readonly buckets: readonly Bucket[];
  /** Sum of the observations of a histogram. */
  readonly sum: number;
}

/** Converts a classic histogram's cumulative counts to per-bucket counts. */
export function bucketsOf(
  cumulative: readonly { readonly upper: number; readonly count: number }[],
): Bucket[] {
  const sorted = cumulative.toSorted((a, b) => a.upper - b.upper);
  return sorted.map(({ upper, count }, index) => {
    const before = sorted[index - 1];
    return { lower: before?.upper ?? 0, upper, count: count - (before?.count ?? 0) };
  });
}
