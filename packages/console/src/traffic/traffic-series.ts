/** A service's traffic as charts, with a line for each stage. */
import {
  TRAFFIC_STEP_MS,
  parseDuration,
  type Traffic,
  type TrafficFigures,
} from '@trustmonitor/protocol';
import { milliseconds, type Series } from '../model/latency.ts';

export interface TrafficChart {
  readonly name: string;
  readonly unit: string;
  readonly series: Series;
}

export const share = (value: number): string => `${Number(value.toPrecision(3))} %`;
export const perSecond = (value: number): string => `${Number(value.toPrecision(3))}/s`;
const scaled = (value: number | null | undefined, by: number): number | null =>
  value === null || value === undefined ? null : value * by;

/** Over the time that was reported, which may be a small part of its bucket. */
const requestRate = ({ requests, reportedMs }: TrafficFigures): number =>
  requests / (reportedMs / 1_000);

/** A step that was watched in part lowers the rate of more steps than these by less than a tenth. */
const FEW_STEPS = 10;

/**
 * A stage's requests a second in each bucket. An agent that starts or dies reports a step of which it saw an unknown
 * part. So a short bucket where reports begin or end has no rate if that would show as a dip. A burst there is real.
 */
function requestRates(buckets: Traffic['buckets'], stage: string): (number | null)[] {
  const all = buckets.map(({ stages }) => stages[stage]);
  const rates = all.map((figures) => (figures === undefined ? null : requestRate(figures)));
  return rates.map((rate, i) => {
    const [inner = 0, outer] = [rates[i - 1], rates[i + 1]].flatMap((one) => one ?? []);
    const isShort = (all[i]?.reportedMs ?? 0) <= FEW_STEPS * TRAFFIC_STEP_MS;
    const isDip = rate !== null && rate < inner * (1 - 1 / FEW_STEPS);
    return outer === undefined && isShort && isDip ? null : rate;
  });
}

/** The requests a second of all stages together, from buckets of one step each. */
export function meanRequestRate({ total, buckets }: Traffic): number {
  return Object.keys(total).reduce((all, stage) => {
    const rates = requestRates(buckets, stage).filter((rate) => rate !== null);
    return rates.reduce((sum, rate) => sum + rate / rates.length, all);
  }, 0);
}

const countRequests = (stages: Traffic['total']): number =>
  Object.values(stages).reduce((sum, { requests }) => sum + requests, 0);

/** Up to so many buckets of a step, the server chooses a finer one. */
const FEW_BUCKETS = { '10s': 0, '1m': 66, '1h': 7, '1d': 17 };

/** Narrows `traffic` to the time from its first request to its last report, and reads that in the finest step. */
export async function fitTraffic(
  traffic: Traffic,
  read: (period: Pick<Traffic, 'from' | 'to'>) => Promise<Traffic>,
): Promise<Traffic> {
  const { buckets: all, step, total } = traffic;
  const reported = all.map(({ stages }) => Object.keys(stages).length > 0);
  if (!reported.includes(true)) return traffic;
  const used = all.findIndex(({ stages }) => countRequests(stages) > 0);
  const [first, end] = [used < 0 ? reported.indexOf(true) : used, reported.lastIndexOf(true) + 1];
  const period = { from: all[first]?.at ?? traffic.from, to: all[end]?.at ?? traffic.to };
  const fitted = { ...traffic, ...period, buckets: all.slice(first, end) };
  if (end - first > FEW_BUCKETS[step]) return fitted;
  const finer = await read(period);
  // Fine steps are deleted sooner than hours.
  const isWhole = countRequests(finer.total) >= countRequests(total);
  return isWhole && parseDuration(finer.step) < parseDuration(step)
    ? fitTraffic(finer, read)
    : fitted;
}

/** A signal that the service does not report has no chart. */
export function trafficCharts({ total, buckets }: Traffic): TrafficChart[] {
  const times = buckets.map(({ at }) => Date.parse(at) / 1_000);
  const chart = (
    name: string,
    unit: string,
    words: Series['words'],
    valuesOf: (stage: string) => (number | null)[],
  ): TrafficChart => {
    const lines = Object.keys(total).map((stage) => ({ name: stage, values: valuesOf(stage) }));
    return { name, unit, series: { times, lines, words } };
  };
  const each = (valueOf: (figures: TrafficFigures) => number | null) => (stage: string) =>
    buckets.map(({ stages: { [stage]: figures } }) =>
      figures === undefined ? null : valueOf(figures),
    );
  const errors = each((figures) => scaled(figures.failureRate, 100));
  const latencies = each(({ latency }) => scaled(latency?.p95Us, 0.001));
  const saturations = each(({ saturation }) => scaled(saturation, 100));
  return [
    chart('Requests', 'per second', perSecond, (stage) => requestRates(buckets, stage)),
    chart('Errors', '%', share, errors),
    chart('Latency (p95)', 'ms', milliseconds, latencies),
    chart('Saturation', '%', share, saturations),
  ].filter(({ series }) => series.lines.some(({ values }) => values.some((one) => one !== null)));
}
