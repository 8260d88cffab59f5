/** Compares a stage's requests with the service's other stages in the same window. */
import {
  formatDuration,
  PPM,
  type GateRequests,
  type GateRuleResult,
  type GateTraffic,
} from '@trustmonitor/protocol';
import { boundsOf, countOf, type Histogram } from '../histogram.ts';
import { binomialTail, exceedance, fisherExact } from './exact.ts';
import { interpolatedQuantile } from './quantile.ts';

export interface SummedRequests extends Histogram {
  readonly requests: number;
  readonly errors: number;
}

export type Judged = Pick<GateRuleResult, 'result' | 'detail'>;

const QUANTILE = 0.99;

/** The significance level: one in 200 comparisons of equal versions is refused. */
const MAX_CHANCE_PPM = 5_000;
/** With many requests, even a negligible difference is statistically significant. */
const LEAST_TIMES = 1.5;
/** With fewer, a version that fails one request in ten would usually pass. */
const ENOUGH_REQUESTS = 30;

/** `maxP99Us` is the stage's limit, or null for none. */
export function trafficFacts(
  own: SummedRequests,
  others: SummedRequests,
  { windowMs, maxP99Us }: { readonly windowMs: number; readonly maxP99Us: number | null },
): GateTraffic {
  const [ownCount, othersCount] = [countOf(own), countOf(others)];
  const at = Math.ceil(QUANTILE * othersCount);
  const rank = othersCount - at + 1;
  const percentile = bucketAt(others, at);
  // Requests within the percentile's own bucket cannot be ranked.
  const slow = countWhere(own, (bucket) => bucket > percentile);
  const errors = fisherExact(
    { hits: own.errors, all: own.requests },
    { hits: others.errors, all: others.requests },
  );
  const isMeasured = ownCount > 0 && othersCount > 0;
  const overLimit = maxP99Us === null ? 0 : slowerThan(own, maxP99Us);
  return {
    windowMs,
    own: requestsOf(own),
    others: requestsOf(others),
    errorsByChancePpm: ppm(errors),
    slow: isMeasured ? slow : null,
    slowByChancePpm: isMeasured
      ? ppm(exceedance({ above: slow, all: ownCount }, { rank, all: othersCount }))
      : null,
    overLimitByChancePpm:
      maxP99Us === null || ownCount === 0
        ? null
        : ppm(binomialTail({ hits: overLimit, all: ownCount }, 1 - QUANTILE)),
  };
}

function requestsOf(summed: SummedRequests): GateRequests {
  const buckets = summed.buckets.map((bucket, index) => ({
    ...boundsOf(bucket),
    count: summed.counts[index] ?? 0,
  }));
  const p99Us = interpolatedQuantile(buckets, QUANTILE);
  const { requests, errors } = summed;
  return { requests, errors, p99Us: p99Us === null ? null : Math.round(p99Us) };
}

const ppm = (chance: number): number => Math.round(chance * PPM);

function bucketAt({ buckets, counts }: Histogram, rank: number): number {
  let seen = 0;
  return buckets.find((_, index) => (seen += counts[index] ?? 0) >= rank) ?? 0;
}

export const slowerThan = (histogram: Histogram, limitUs: number): number =>
  countWhere(histogram, (bucket) => boundsOf(bucket).lower >= limitUs);

function countWhere({ buckets, counts }: Histogram, matches: (bucket: number) => boolean): number {
  return buckets.reduce((sum, bucket, i) => (matches(bucket) ? sum + (counts[i] ?? 0) : sum), 0);
}

/** Fails if the stage's error rate is significantly above the others'. */
export function hasFewErrors(traffic: GateTraffic): Judged {
  const { own, others, errorsByChancePpm } = traffic;
  const summary = `${shareOf(own.errors, own.requests)} failed, of the others ${shareOf(others.errors, others.requests)}`;
  const isMore = own.errors * others.requests >= LEAST_TIMES * others.errors * own.requests;
  if (errorsByChancePpm <= MAX_CHANCE_PPM && isMore) return { result: 'failed', detail: summary };
  return enough(traffic) ?? { result: 'passed', detail: summary };
}

/** Fails if the stage is significantly slower than the others or than its limit. */
export function hasFastRequests(traffic: GateTraffic, maxP99Us: number | null): Judged {
  const { own, others, slow, slowByChancePpm, overLimitByChancePpm } = traffic;
  const limit = maxP99Us === null ? '' : `, at most ${milliseconds(maxP99Us)} allowed`;
  const summary = `p99 ${milliseconds(own.p99Us)}, of the others ${milliseconds(others.p99Us)}${limit}`;
  if (overLimitByChancePpm !== null && overLimitByChancePpm <= MAX_CHANCE_PPM) {
    return { result: 'failed', detail: summary };
  }
  const isMore = (slow ?? 0) >= LEAST_TIMES * (1 - QUANTILE) * own.requests;
  if (slowByChancePpm !== null && slowByChancePpm <= MAX_CHANCE_PPM && isMore) {
    return { result: 'failed', detail: summary };
  }
  const missing = enough(traffic);
  if (missing !== null) return missing;
  return own.p99Us === null || others.p99Us === null
    ? { result: 'skipped', detail: 'the log has no latencies' }
    : { result: 'passed', detail: summary };
}

/** An `unknown` result if either group has too few requests; otherwise null. */
function enough({ own, others, windowMs }: GateTraffic): Judged | null {
  const whose = own.requests < ENOUGH_REQUESTS ? 'this stage' : 'the others';
  const count = own.requests < ENOUGH_REQUESTS ? own.requests : others.requests;
  if (count >= ENOUGH_REQUESTS) return null;
  return {
    result: 'unknown',
    detail: `not enough data: ${count} requests of ${whose} in ${formatDuration(windowMs)}, ${ENOUGH_REQUESTS} needed`,
  };
}

const shareOf = (part: number, all: number): string =>
  all === 0 ? 'none' : `${part} of ${all} (${Number(((100 * part) / all).toPrecision(2))} %)`;

export const milliseconds = (us: number | null): string =>
  us === null ? 'unknown' : `${Math.round(us / 1_000)} ms`;
