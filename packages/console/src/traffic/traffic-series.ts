/** A service's traffic as charts, with a line for each stage. */
import { parseDuration, type Traffic, type TrafficFigures } from '@trustmonitor/protocol';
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
export const requestRate = ({ requests, reportedMs }: TrafficFigures): number | null =>
  reportedMs === undefined ? null : requests / (reportedMs / 1_000);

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
    valueOf: (figures: TrafficFigures) => number | null,
  ): TrafficChart => {
    const lines = Object.keys(total).map((stage) => ({
      name: stage,
      values: buckets.map(({ stages: { [stage]: figures } }) =>
        figures === undefined ? null : valueOf(figures),
      ),
    }));
    return { name, unit, series: { times, lines, words } };
  };
  return [
    chart('Requests', 'per second', perSecond, requestRate),
    chart('Errors', '%', share, ({ errorRate }) => scaled(errorRate, 100)),
    chart('Latency (p95)', 'ms', milliseconds, ({ latency }) => scaled(latency?.p95Us, 0.001)),
    chart('Saturation', '%', share, ({ saturation }) => scaled(saturation, 100)),
  ].filter(({ series }) => series.lines.some(({ values }) => values.some((one) => one !== null)));
}
