/** DORA metrics of the last 30 days, matching the defaults of `GET /v1/dora`. */
import { isTrustMonitorError, type DoraMetrics } from '@trustmonitor/protocol';
import { selectDeployedServices } from '../deployments/deployments-table.ts';
import { doraMetricsOf } from '../deployments/metrics.ts';
import { CachedGauges, type GaugesParts } from './cached-gauges.ts';
import type { Family } from './exposition.ts';

const PERIOD_MS = 30 * 86_400_000;
const WINDOW_MS = 3_600_000;
/** Callers choose the names, and each costs three queries a minute. */
const MAX_SERVICES = 200;

export function doraGauges(parts: GaugesParts): CachedGauges<DoraMetrics> {
  const { database } = parts;
  return new CachedGauges(parts, 'deployments', async (nowMs) => {
    const period = { fromMs: nowMs - PERIOD_MS, toMs: nowMs, windowMs: WINDOW_MS };
    const all: DoraMetrics[] = [];
    for (const service of await selectDeployedServices(
      database,
      new Date(period.fromMs),
      MAX_SERVICES,
    )) {
      try {
        all.push(await doraMetricsOf(database, { service, ...period }, nowMs));
      } catch (error) {
        // One oversized service must not hide the others.
        if (!isTrustMonitorError(error, 'input.too_large')) throw error;
      }
    }
    return all;
  });
}

export function doraFamilies(all: readonly DoraMetrics[]): Family[] {
  const gauge = (name: string, help: string, of: (one: DoraMetrics) => number | null): Family => ({
    name: `trustmonitor_dora_${name}`,
    type: 'gauge',
    help: `${help}, over 30 days.`,
    samples: all.flatMap((one) => {
      const value = of(one);
      return value === null ? [] : { labels: { service: one.service }, value };
    }),
  });
  return [
    gauge('deployment_frequency', 'Deployments per day', (one) => one.deploymentFrequency.value),
    gauge('lead_time_seconds', 'Median time from commit to live', (one) => seconds(one.leadTime)),
    gauge(
      'change_failure_ratio',
      'Share of deployments that failed',
      (one) => one.changeFailureRate.value,
    ),
    gauge(
      'judged_deployments',
      'Deployments behind the change failure ratio',
      (one) => one.changeFailureRate.n,
    ),
    gauge('recovery_seconds', 'Median duration of incidents after deployments', (one) =>
      seconds(one.failedDeploymentRecovery),
    ),
    gauge('time_to_restore_seconds', 'Median duration of incidents', (one) =>
      seconds(one.timeToRestore),
    ),
    gauge(
      'resolved_incidents',
      'Incidents behind the time to restore',
      (one) => one.timeToRestore.n,
    ),
  ];
}

const seconds = ({ value }: DoraMetrics['leadTime']): number | null =>
  value === null ? null : value / 1_000;
