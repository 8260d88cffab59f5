/** SLO metrics, identical on every coordinator. */
import { formatDuration, type SliStatus, type SloResource } from '@trustmonitor/protocol';
import type { Family, Sample } from './exposition.ts';

export function sloFamilies(slos: readonly SloResource[]): Family[] {
  const all = slos.flatMap(({ id, indicators }) =>
    indicators.map((status) => ({ status, labels: { slo: id, sli: status.sli } })),
  );
  const gauge = (name: string, help: string, of: (status: SliStatus) => number | null): Family => ({
    ...{ name: `trustmonitor_slo_${name}`, type: 'gauge', help },
    samples: all.flatMap(({ status, labels }): Sample[] => {
      const value = of(status);
      return value === null ? [] : [{ labels, value }];
    }),
  });
  if (all.length === 0) return [];
  return [
    gauge('objective_ratio', 'The SLO target, from 0 to 1.', ({ target }) => target / 100),
    gauge(
      'indicator_ratio',
      'Ratio of good to valid events in the SLO window; absent without data.',
      ({ ratio }) => ratio,
    ),
    gauge(
      'error_budget_remaining_ratio',
      'Remaining error budget: 1 untouched, 0 spent, below 0 overspent.',
      ({ budget }) => budget.leftRatio,
    ),
    {
      name: 'trustmonitor_slo_burn_rate',
      type: 'gauge',
      help: 'Burn rate of the error budget; 1 spends it in exactly the SLO window.',
      samples: all.flatMap(({ status, labels }) => burnsOf(status, labels)),
    },
  ];
}

function burnsOf({ burn }: SliStatus, labels: Record<string, string>): Sample[] {
  const rates = new Map(
    burn.flatMap(({ longMs, longRate, shortMs, shortRate }) => [
      [shortMs, shortRate] as const,
      [longMs, longRate] as const,
    ]),
  );
  return [...rates].flatMap(([ms, value]): Sample[] =>
    value === null ? [] : [{ labels: { ...labels, window: formatDuration(ms) }, value }],
  );
}
