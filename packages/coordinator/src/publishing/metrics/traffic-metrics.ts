/** The four golden signals of each service's last minute, by stage. */
import { MINUTE_MS, TRAFFIC_STEP_MS, type TrafficFigures } from '@trustmonitor/protocol';
import { figuresOf, reportedUntilMs, sumTraffic } from '../../alerting/traffic/figures.ts';
import { selectTraffic, selectTrafficStages } from '../../alerting/traffic/traffic-table.ts';
import { CachedGauges, type GaugesDeps } from './cached-gauges.ts';
import { gauge, sampleOf, type Family, type Labels } from './exposition.ts';

/** Agents choose the names, and each costs a query. */
const MAX_SERVICES = 200;
const US_PER_S = 1_000_000;

interface Signals extends TrafficFigures {
  readonly labels: Labels;
  /** The part of the minute that agents have reported. */
  readonly seconds: number;
}

export function trafficGauges(deps: GaugesDeps): CachedGauges<Signals> {
  const { database } = deps;
  return new CachedGauges(deps, "users' requests", async (nowMs) => {
    const toMs = reportedUntilMs(nowMs);
    const span = { fromMs: toMs - MINUTE_MS, toMs, stepMs: TRAFFIC_STEP_MS };
    const stages = await selectTrafficStages(database, new Date(span.fromMs));
    const all: Signals[] = [];
    for (const service of [...new Set(stages.map((one) => one.service))].slice(0, MAX_SERVICES)) {
      const rows = await selectTraffic(database, { service, ...span });
      for (const [stage, own] of Map.groupBy(rows, (row) => row.stage)) {
        const seconds = sumTraffic(own).spanMs / 1_000;
        all.push({ ...figuresOf(own), labels: { service, stage }, seconds });
      }
    }
    return all;
  });
}

export function trafficFamilies(all: readonly Signals[]): Family[] {
  const signal = (name: string, help: string, of: (one: Signals) => number | null): Family =>
    gauge(
      name,
      `${help}, in the last minute.`,
      all.flatMap((one) => sampleOf(one.labels, of(one))),
    );
  return [
    signal(
      'trustmonitor_traffic_requests_per_second',
      'Requests of users',
      ({ requests, seconds }) => requests / seconds,
    ),
    signal('trustmonitor_traffic_error_ratio', 'Share of 5xx responses', (one) => one.errorRate),
    signal(
      'trustmonitor_traffic_failure_ratio',
      'Share of requests that failed, were abandoned or were passed over',
      (one) => one.failureRate,
    ),
    gauge(
      'trustmonitor_traffic_latency_seconds',
      'Latency of requests, in the last minute.',
      all.flatMap(({ labels, latency }) =>
        latency === null
          ? []
          : (['50', '95', '99'] as const).map((percentile) => ({
              labels: { ...labels, percentile },
              value: latency[`p${percentile}Us`] / US_PER_S,
            })),
      ),
    ),
    signal('trustmonitor_traffic_saturation_ratio', 'Peak saturation', (one) => one.saturation),
    signal(
      'trustmonitor_traffic_unread_lines',
      'Log lines that fit no format',
      (one) => one.unread,
    ),
  ];
}
