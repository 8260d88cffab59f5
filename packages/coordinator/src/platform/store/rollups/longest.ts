/** The text that holds a row's longest times, in every stored form. Migration 0410 describes it. */
import type { LongestTimes } from './rollup-rows.ts';

export const formatLongest = (longest: LongestTimes | undefined): string | null =>
  longest === undefined
    ? null
    : [longest.busy, longest.totalUs, longest.buckets.join(), longest.counts.join()].join(' ');

/** To spread into a row. */
export function parseLongest(text: string | null | undefined): { longest?: LongestTimes } {
  if (!text) return {};
  const [busy, totalUs, buckets = '', counts = ''] = text.split(' ');
  const toNumbers = (list: string): number[] => list.split(',').map(Number);
  const histogram = { buckets: toNumbers(buckets), counts: toNumbers(counts) };
  return { longest: { busy: Number(busy), totalUs: Number(totalUs), ...histogram } };
}
