/** Reads that belong to a page's period. */
import { route } from '@trustmonitor/client';
import { MINUTE_MS, type MonitorPeriod, type MonitorResource } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { fixPeriod, periodKey, periodQuery, type Period } from '../model/period.ts';
import { serverNow } from '../model/server-time.ts';
import { get } from './client.ts';
import { changesVerdict } from './recent-rounds.ts';
import { useLastSeen, useRead, type Resource } from './resource.ts';

/** For a list. A preset's start stays where it was when it was chosen, so that the list is not read from its start again. */
export function usePeriodQuery(period: Period | null): { from?: string; to?: string } {
  return useMemo(() => periodQuery(period, serverNow()), [period]);
}

/** Late results and confirmations may still change a period for so long after its end. */
const SETTLING_MS = 10 * MINUTE_MS;

/** A young monitor or a short period changes visibly with each check, and is cheap to read. */
function findPace(period: Period, { createdAt }: MonitorResource): { everyMs?: number } {
  const nowMs = serverNow();
  const { fromMs, toMs } = fixPeriod(period, nowMs);
  if (toMs < nowMs - SETTLING_MS) return {};
  const minutes = (toMs - Math.max(fromMs, Date.parse(createdAt))) / MINUTE_MS;
  return { everyMs: minutes < 5 ? 2_000 : minutes < 180 ? 10_000 : MINUTE_MS };
}

export interface ReadPeriod extends Resource<MonitorPeriod> {
  /** The data is still that of the period before. */
  readonly isOutdated: boolean;
}

export function useMonitorPeriod(monitor: MonitorResource, period: Period): ReadPeriod {
  const { id } = monitor;
  const pace = findPace(period, monitor);
  const read = useRead(
    `period ${id} ${periodKey(period)}`,
    (signal) =>
      get(route('/v1/monitors/{id}/period', { id, ...periodQuery(period, serverNow()) }), signal),
    { ...pace, ...('everyMs' in pace && { on: changesVerdict(id) }) },
  );
  const last = useLastSeen(read);
  const data = read.error === null ? last : read.data;
  return { ...read, data, isOutdated: read.data === null };
}
