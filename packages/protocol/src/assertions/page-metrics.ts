/** What a browser measures, for the assertions `page.NAME`. Signed numbers are integers, so a score is in thousandths. */
import { formatDuration } from '../values/duration.ts';

export const PAGE_METRICS = {
  errors: { unit: 'count', words: 'the number of script errors' },
  consoleErrors: { unit: 'count', words: 'the number of console errors' },
  failedRequests: { unit: 'count', words: 'the number of failed requests' },
  ttfb: { unit: 'ms', words: 'the time to first byte' },
  fcp: { unit: 'ms', words: 'the first contentful paint' },
  lcp: { unit: 'ms', words: 'the largest contentful paint' },
  inp: { unit: 'ms', words: 'the interaction to next paint' },
  cls: { unit: 'thousandths', words: 'the cumulative layout shift' },
} as const;
export type PageMetric = keyof typeof PAGE_METRICS;

export const PAGE_METRIC_NAMES = Object.keys(PAGE_METRICS) as PageMetric[];

/** As an assertion writes it: `3`, `2s500ms`, `0.1`. */
export function formatPageMetric(metric: PageMetric, value: number): string {
  const { unit } = PAGE_METRICS[metric];
  if (unit === 'ms') return value === 0 ? '0ms' : formatDuration(value);
  return String(unit === 'count' ? value : value / 1_000);
}
