/** SLO metrics, identical on every coordinator. */
import { formatDuration, type SliStatus, type SloResource } from '@trustmonitor/protocol';
import { loadObjectives } from '../../alerting/slo/objectives.ts';
import { statusesOf } from '../../alerting/slo/status.ts';
import { CachedGauges, type GaugesDeps } from './cached-gauges.ts';
import { gauge, sampleOf, type Family, type Sample } from './exposition.ts';

export function sloGauges(deps: GaugesDeps): CachedGauges<SloResource> {
  const { database, limit } = deps;
  return new CachedGauges(deps, 'SLOs', async (nowMs) => {
    const objectives = await loadObjectives(database, {});
    return statusesOf(database, objectives.slice(0, limit), nowMs);
  });
}

export function sloFamilies(slos: readonly SloResource[]): Family[] {
  const all = slos.flatMap(({ id, indicators }) =>
    indicators.map((status) => ({ status, labels: { slo: id, sli: status.sli } })),
  );
  const slo = (name: string, help: string, of: (status: SliStatus) => number | null): Family =>
    gauge(
      `trustmonitor_slo_${name}`,
      help,
      all.flatMap(({ status, labels }) => sampleOf(labels, of(status))),
    );
  return [
    slo('objective_ratio', 'The SLO target, from 0 to 1.', ({ target }) => target / 100),
    slo(
      'indicator_ratio',
      'Ratio of good to valid events in the SLO window; absent without data.',
      ({ ratio }) => ratio,
    ),
    slo(
      'error_budget_remaining_ratio',
      'Remaining error budget: 1 untouched, 0 spent, below 0 overspent.',
      ({ budget }) => budget.leftRatio,
    ),
    gauge(
      'trustmonitor_slo_burn_rate',
      'Burn rate of the error budget; 1 spends it in exactly the SLO window.',
      all.flatMap(({ status, labels }) => burnsOf(status, labels)),
    ),
  ];
}

function burnsOf({ burn }: SliStatus, labels: Record<string, string>): Sample[] {
  const rates = new Map(
    burn.flatMap(({ longMs, longRate, shortMs, shortRate }) => [
      [shortMs, shortRate] as const,
      [longMs, longRate] as const,
    ]),
  );
  return [...rates].flatMap(([ms, rate]) =>
    sampleOf({ ...labels, window: formatDuration(ms) }, rate),
  );
}
