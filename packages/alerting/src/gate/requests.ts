/**
 * The rules about users' requests. A figure above its limit never passes: it fails, or is unknown while chance can
 * explain it. A stage also fails if it is clearly worse than the others, but it may be slower while it warms up.
 */
import { formatDuration, PPM } from '@trustmonitor/protocol';
import { failed, milliseconds, passed, percent, skipped, unknown, type Judged } from './judged.ts';
import {
  ENOUGH_REQUESTS,
  MAX_CHANCE_PPM,
  TAIL_SHARE,
  type RequestFacts,
  type Slowness,
} from './request-facts.ts';

/** Stricter, because every healthy version has some 404s, and a rollout asks again and again. */
const MAX_UNSERVED_CHANCE_PPM = 500;
/** With many requests, even a negligible difference is statistically significant. */
const LEAST_TIMES = 1.5;
const LEAST_SLOWER_US = 20_000;
/** The p99 of fewer is only their maximum. */
const COMPARABLE_REQUESTS = 100;

export function hasFewErrors(facts: RequestFacts, maxErrorsPpm: number | null): Judged {
  const { own, others } = facts;
  const compare = (part: 'errors' | 'served', verb: string): string =>
    `${describeShare(own[part], own.requests)} ${verb}` +
    (others.requests === 0
      ? ''
      : `, of the others ${describeShare(others[part], others.requests)}`);
  const refused = own.requests - own.served - own.errors;
  const refusals = refused === 0 ? '' : `; ${refused} got a 4xx or left early`;
  const summary =
    compare('errors', 'failed') +
    (maxErrorsPpm === null ? '' : `, at most ${percent(maxErrorsPpm)} allowed`) +
    refusals;
  if (isClear(facts.errorsOverLimitByChancePpm) || failsMore(facts)) return failed(summary);
  if (servesLess(facts)) return failed(compare('served', 'served') + refusals);
  if (maxErrorsPpm !== null && own.errors * PPM > maxErrorsPpm * own.requests) {
    return unknown(`not enough data: ${summary}`);
  }
  // Only another stage can show that this is usual. Without latencies, a hang looks the same.
  if (
    maxErrorsPpm !== null &&
    refused > Math.max(own.served, ENOUGH_REQUESTS) &&
    others.requests < ENOUGH_REQUESTS
  ) {
    return unknown(compare('served', 'served') + refusals);
  }
  const all = own.requests + own.unknown;
  if (maxErrorsPpm !== null && (own.errors + own.unknown) * PPM > maxErrorsPpm * all) {
    return unknown(
      `${own.unknown} of ${all} requests have no status: name a counter that has one as the entry's \`requests\``,
    );
  }
  return (
    findLack(facts) ?? (own.requests === 0 ? skipped('no request has a status') : passed(summary))
  );
}

export function hasFastRequests(facts: RequestFacts, maxP99Us: number | null): Judged {
  const { own, others, slowestUs, isP99Unbounded } = facts;
  const summary = [
    own.p99Us !== null && `p99 ${isP99Unbounded ? 'over ' : ''}${milliseconds(own.p99Us)}`,
    own.p99Us !== null && others.p99Us !== null && `of the others ${milliseconds(others.p99Us)}`,
    slowestUs !== null && `the slowest request took ${milliseconds(slowestUs)}`,
    maxP99Us !== null && `at most ${milliseconds(maxP99Us)} allowed`,
  ]
    .filter(Boolean)
    .join(', ');
  if (isClear(facts.overLimitByChancePpm)) return failed(summary);
  if (maxP99Us !== null) {
    if ((own.p99Us ?? 0) > maxP99Us) return unknown(`not enough data: ${summary}`);
    if (isP99Unbounded) return unknown(`${summary}: the histogram needs a bucket above the limit`);
    if ((slowestUs ?? 0) > maxP99Us) {
      return unknown(`not enough data: ${summary}; for a p99, the metrics need a histogram`);
    }
  }
  const lack = findLack(facts);
  if (lack !== null) return lack;
  if (own.p99Us === null && slowestUs === null) return skipped('the requests have no latencies');
  const { isDue, warm, latest } = facts.speed;
  if (!isSlower(warm)) return passed(summary);
  const figures = `p99 ${milliseconds(warm.p99Us ?? 0)} against ${milliseconds(warm.othersP99Us ?? 0)} in the last ${warm.requests} requests`;
  return isDue && warm.requests >= COMPARABLE_REQUESTS && isSlower(latest)
    ? failed(`${figures}: slower than the others`)
    : passed(`${summary}; ${figures}, which may be a warm-up`);
}

/** A watch goes on while this holds, until the stage has warmed up or is refused. */
export const seemsSlower = ({ speed }: RequestFacts): boolean => isSlower(speed.warm);

const isClear = (chancePpm: number | null): boolean =>
  chancePpm !== null && chancePpm <= MAX_CHANCE_PPM;

const failsMore = ({ own, others, errorsByChancePpm }: RequestFacts): boolean =>
  isClear(errorsByChancePpm) &&
  own.errors * others.requests >= LEAST_TIMES * others.errors * own.requests;

/** By the odds, which can still grow where most requests are refused anyway. */
function servesLess({ own, others, unservedByChancePpm }: RequestFacts): boolean {
  if (own.served === 0 && own.requests >= ENOUGH_REQUESTS) return true;
  return (
    unservedByChancePpm <= MAX_UNSERVED_CHANCE_PPM &&
    (own.requests - own.served) * others.served >=
      LEAST_TIMES * (others.requests - others.served) * own.served
  );
}

const isSlower = ({ requests, p99Us, othersP99Us, slow, slowByChancePpm }: Slowness): boolean =>
  isClear(slowByChancePpm) &&
  (slow ?? 0) >= LEAST_TIMES * TAIL_SHARE * requests &&
  (p99Us ?? 0) >= (othersP99Us ?? 0) + LEAST_SLOWER_US;

/** Null if there is enough to pass on. */
function findLack({ own, gap, isWholeService, windowMs }: RequestFacts): Judged | null {
  if (gap !== null) return unknown(`not enough data: ${gap}`);
  const window = formatDuration(windowMs);
  if (isWholeService) {
    return own.requests + own.unknown === 0 ? skipped(`no requests in ${window}`) : null;
  }
  const count = own.served + own.unknown;
  return count >= ENOUGH_REQUESTS
    ? null
    : unknown(
        `not enough data: ${count} requests of this stage served in ${window}, ${ENOUGH_REQUESTS} needed`,
      );
}

const describeShare = (part: number, all: number): string =>
  `${part} of ${all} (${Number(((100 * part) / all).toPrecision(3))} %)`;
