/** Reads `rollup_day.histogram`. Its format is described in migration 0058. */
import type { Histogram } from '@trustmonitor/alerting';

const LONG_COUNT = 255;

export function unpackHistogram(bytes: Buffer): Histogram {
  const buckets: number[] = [];
  const counts: number[] = [];
  for (let at = 2, bucket = bytes.readInt16BE(); at < bytes.length; at += 1, bucket += 1) {
    let count = bytes[at] ?? 0;
    if (count === 0) continue;
    if (count === LONG_COUNT) {
      count = bytes.readInt32BE(at + 1);
      at += 4;
    }
    buckets.push(bucket);
    counts.push(count);
  }
  return { buckets, counts };
}
