/** The incidents that touch a monitor's period. */
import { route } from '@trustmonitor/client';
import { HOUR_MS, type IncidentResource, type MonitorPeriod } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { useFirstPage, useLastSeen } from '../api/resource.ts';
import { isPreset, type Period } from '../model/period.ts';
import { useMay } from '../session.tsx';

const MAX_READ = 200;

export interface PeriodIncidents {
  /** Newest first. */
  readonly all: readonly IncidentResource[];
  readonly hasMore: boolean;
}

/** Null until loaded. */
export function useIncidents(
  id: string,
  period: Period,
  shown: MonitorPeriod | null,
): PeriodIncidents | null {
  // The API filters by confirmation, but an outage begins before that, and can last into the period.
  const to = isPreset(period) ? undefined : new Date(period.toMs + HOUR_MS).toISOString();
  const path = route('/v1/incidents', { limit: MAX_READ, monitor: id, to });
  const read = useLastSeen(
    useFirstPage(useMay('incidents:read') ? path : null, {
      everyMs: 30_000,
      on: (one) => one.type.startsWith('incident.') && 'monitor' in one && one.monitor === id,
    }),
  );
  return useMemo(() => {
    if (read === null || shown === null) return null;
    const isOver = (one: IncidentResource): boolean => (one.endedAt ?? shown.to) < shown.from;
    const all = read.filter((one) => !isOver(one) && (to === undefined || one.beganAt < shown.to));
    return { all, hasMore: read.length === MAX_READ && !read.some(isOver) };
  }, [read, shown, to]);
}
