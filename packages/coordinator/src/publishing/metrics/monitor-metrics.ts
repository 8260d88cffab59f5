/** The descriptions and verdicts of this coordinator's monitors. */
import { checkKindOf, type Monitor, type Verdict } from '@trustmonitor/protocol';
import type { ScheduledMonitor } from '../../core/rounds/scheduler.ts';
import { byLabel, gauge, type Family, type Labels, type Sample } from './exposition.ts';

/** `shown` is the part of `all` that gets per-monitor series. */
export function monitorFamilies(
  all: readonly ScheduledMonitor[],
  shown: readonly ScheduledMonitor[],
): Family[] {
  const byVerdict = { up: 0, degraded: 0, partial: 0, down: 0, unknown: 0, pending: 0 };
  for (const scheduled of all) byVerdict[verdictOf(scheduled)] += 1;
  return [
    gauge(
      'trustmonitor_monitors',
      'Monitors that are watched here, by verdict.',
      byLabel('verdict', byVerdict),
    ),
    gauge(
      'trustmonitor_metrics_monitors_omitted',
      'Monitors without per-monitor series, because of the TM_METRICS_MONITORS limit.',
      all.length - shown.length,
    ),
    infoFamily(shown),
    gauge(
      'trustmonitor_monitor_verdict_info',
      'The confirmed verdict of each monitor, in the label.',
      shown.map((scheduled) => ({
        labels: { monitor: scheduled.definition.id, verdict: verdictOf(scheduled) },
        value: 1,
      })),
    ),
  ];
}

export const infoFamily = (shown: readonly ScheduledMonitor[]): Family =>
  gauge(
    'trustmonitor_monitor_info',
    'The name, type, group and labels of each monitor, to join with on `monitor`.',
    shown.map(({ definition }) => describeMonitor(definition)),
  );

function describeMonitor({ id, name, group, labels, check }: Monitor): Sample {
  const { type } = checkKindOf(check);
  return {
    labels: { monitor: id, name, type, group: group ?? '', ...toMetricLabels(labels) },
    value: 1,
  };
}

const toMetricName = (name: string): string => `label_${name.replaceAll(/\W/g, '_')}`;

/** Named as by kube-state-metrics. A name that a series has twice would fail the whole scrape. */
function toMetricLabels(labels: Labels): Labels {
  const result: Record<string, string> = {};
  const isRewritten = (name: string) => Number(/\W/.test(name));
  const names = Object.keys(labels).toSorted();
  for (const name of names.toSorted((a, b) => isRewritten(a) - isRewritten(b))) {
    let free = toMetricName(name);
    for (let i = 1; free in result; i++) free = `${toMetricName(name)}_conflict${i}`;
    // To Prometheus, a label without a value is absent.
    result[free] = labels[name] === '' ? 'true' : (labels[name] ?? '');
  }
  return result;
}

/** `pending` until the first verdict. */
function verdictOf({ state }: ScheduledMonitor): Verdict | 'pending' {
  return state.verdict ?? 'pending';
}
