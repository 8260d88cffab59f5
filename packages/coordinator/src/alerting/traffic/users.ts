/** Findings from users' requests, which confirm or contradict an incident. */
import { usersFound } from '@trustmonitor/alerting';
import { SERVICE_LABEL, TRAFFIC_STEP_MS, type Monitor } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Explanation } from '../../platform/store/incidents.ts';
import { selectFloods, selectTraffic, type TrafficRow } from './traffic-table.ts';
import { sumTraffic } from './figures.ts';

/** The baseline period. */
const BEFORE_MS = 30 * 60_000;
/** A flood precedes the outage that it causes. */
const FLOOD_BEFORE_MS = 5 * 60_000;
/** For a long incident, the first hours are enough. */
const LONGEST_MS = 6 * 3_600_000;

/** Covers the failure until its end, or now. Empty if the service has no traffic reports. */
export async function usersFindings(
  db: Queryable,
  { labels }: Pick<Monitor, 'labels'>,
  failedAtMs: number,
  endedAtMs: number | null,
): Promise<Explanation['findings']> {
  const service = labels[SERVICE_LABEL];
  if (service === undefined) return [];
  const stepMs = TRAFFIC_STEP_MS;
  const beganMs = Math.floor(failedAtMs / stepMs) * stepMs;
  const toMs = Math.min(endedAtMs ?? Infinity, beganMs + LONGEST_MS);
  const rows = await selectTraffic(db, { service, fromMs: beganMs - BEFORE_MS, toMs, stepMs });
  // The latest step is incomplete.
  const newestMs = Math.max(...rows.map(({ at }) => at.getTime()));
  const isDuring = ({ at }: TrafficRow): boolean =>
    at.getTime() >= beganMs && at.getTime() < newestMs;
  const found = usersFound(
    sumTraffic(rows.filter(isDuring)),
    sumTraffic(rows.filter(({ at }) => at.getTime() < beganMs)),
  );
  const flood = (await selectFloods(db, beganMs - FLOOD_BEFORE_MS, toMs)).get(service);
  const values = { service: [service] };
  return [
    ...(found === null ? [] : [{ region: null, ...found, values }]),
    ...(flood === undefined ? [] : [{ region: null, code: 'users_flood', detail: flood, values }]),
  ];
}
