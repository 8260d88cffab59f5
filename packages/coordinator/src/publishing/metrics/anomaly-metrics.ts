/** Anomaly metrics for this coordinator's monitors. */
import { summariesOf, type LatencyState, type ShapeState } from '@trustmonitor/alerting';
import type { AnomalyKind } from '@trustmonitor/protocol';
import type { ScheduledMonitor } from '../../core/rounds/scheduler.ts';
import { gauge, sampleOf, type Family } from './exposition.ts';

export interface Followed {
  /** Null for a monitor that is not tracked. */
  latencyOf(id: string): LatencyState | null;
  shapeOf(id: string): ShapeState | null;
}

export function anomalyFamilies(shown: readonly ScheduledMonitor[], followed: Followed): Family[] {
  const monitors = shown.map(({ definition }) => definition.id);
  const anomalous = (
    kind: AnomalyKind,
    stateOf: (id: string) => LatencyState | ShapeState | null,
  ) =>
    monitors.flatMap((monitor) => {
      const state = stateOf(monitor);
      return sampleOf({ monitor, kind }, state && Number(state.isAnomalous));
    });
  const scores = monitors.flatMap((monitor) => {
    const latency = followed.latencyOf(monitor);
    const summaries = latency === null ? [] : summariesOf(latency, 0);
    return summaries.flatMap(({ region, z }) => sampleOf({ monitor, region }, z));
  });
  return [
    gauge('trustmonitor_monitor_anomalous', 'Whether responses are successful but anomalous.', [
      ...anomalous('latency', (id) => followed.latencyOf(id)),
      ...anomalous('shape', (id) => followed.shapeOf(id)),
    ]),
    gauge(
      'trustmonitor_monitor_latency_z',
      'Standard deviations of the newest latency above what is usual, by region.',
      scores,
    ),
  ];
}
