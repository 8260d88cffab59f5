/** Verdict metrics for this coordinator's monitors. */
import type { Verdict } from '@trustmonitor/protocol';
import type { ScheduledMonitor } from '../../core/rounds/scheduler.ts';
import { byLabel, gauge, type Family } from './exposition.ts';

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

/** `pending` until the first verdict. */
function verdictOf({ state }: ScheduledMonitor): Verdict | 'pending' {
  return state.verdict ?? 'pending';
}
