/** Converts an SLO to its shortest equivalent input. */
import { formatDuration } from '../values/duration.ts';
import { DEFAULT_WINDOW_MS, type ServiceLevel, type ServiceLevelInput } from './service-level.ts';
import type { Slo, SloInput } from './slo.ts';

export function writtenSlo({ id, name, selector, level, alerts }: Slo): SloInput {
  const writtenAlerts = alerts?.map(({ notify, onResolve }) =>
    onResolve ? { notify } : { notify, onResolve },
  );
  return {
    id,
    name,
    selector,
    ...writtenLevel(level),
    ...(writtenAlerts === undefined ? {} : { alerts: writtenAlerts }),
  };
}

export function writtenLevel(level: ServiceLevel): ServiceLevelInput {
  const { target, windowMs, source, degraded, partial, regions, latency } = level;
  return {
    target,
    ...(windowMs === DEFAULT_WINDOW_MS ? {} : { window: formatDuration(windowMs) }),
    ...(source === undefined ? {} : { source }),
    ...(degraded === 'bad' ? { degraded } : {}),
    ...(partial === 'bad' ? { partial } : {}),
    ...(regions && { regions }),
    ...(latency && {
      latency: { threshold: formatDuration(latency.thresholdMs), target: latency.target },
    }),
  };
}
