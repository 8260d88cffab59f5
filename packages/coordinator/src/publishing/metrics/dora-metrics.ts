/** DORA metrics of the last 30 days, matching the defaults of `GET /v1/dora`. */
import { isTrustMonitorError, DAY_MS, HOUR_MS, type DoraMetrics } from '@trustmonitor/protocol';
import { selectDeployedServices } from '../../history/deployments/deployments-table.ts';
import { doraMetricsOf } from '../../history/deployments/metrics.ts';
import { CachedGauges, type GaugesDeps } from './cached-gauges.ts';
import { gauge, sampleOf, type Family } from './exposition.ts';

const PERIOD_MS = 30 * DAY_MS;
const WINDOW_MS = HOUR_MS;
/** Callers choose the names, and each costs three queries a minute. */
const MAX_SERVICES = 200;

export function doraGauges(deps: GaugesDeps): CachedGauges<DoraMetrics> {
  const { database } = deps;
  return new CachedGauges(deps, 'deployments', async (nowMs) => {
    const period = { fromMs: nowMs - PERIOD_MS, toMs: nowMs, windowMs: WINDOW_MS };
    const all: DoraMetrics[] = [];
    const services = await selectDeployedServices(database, new Date(period.fromMs), MAX_SERVICES);
    for (const service of services) {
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
  const dora = (name: string, help: string, of: (one: DoraMetrics) => number | null): Family =>
    gauge(
      `trustmonitor_dora_${name}`,
      `${help}, over 30 days.`,
      all.flatMap((one) => sampleOf({ service: one.service }, of(one))),
    );
  return [
    dora('deployment_frequency', 'Deployments per day', (one) => one.deploymentFrequency.value),
    dora('lead_time_seconds', 'Median time from commit to live', (one) => seconds(one.leadTime)),
    dora(
      'change_failure_ratio',
      'Share of deployments that failed',
      (one) => one.changeFailureRate.value,
    ),
    dora(
      'judged_deployments',
      'Deployments behind the change failure ratio',
      (one) => one.changeFailureRate.n,
    ),
    dora('recovery_seconds', 'Median duration of incidents after deployments', (one) =>
      seconds(one.failedDeploymentRecovery),
    ),
    dora('time_to_restore_seconds', 'Median duration of incidents', (one) =>
      seconds(one.timeToRestore),
    ),
    dora(
      'resolved_incidents',
      'Incidents behind the time to restore',
      (one) => one.timeToRestore.n,
    ),
  ];
}

const seconds = ({ value }: DoraMetrics['leadTime']): number | null =>
  value === null ? null : value / 1_000;
