/** Attributes the spent availability budget to incidents and to unconfirmed failures. */
import { spendingOf, type BadSlice, type Grid } from '@trustmonitor/alerting';
import { measuredOf } from '@trustmonitor/evidence';
import { formatTimestamp, type SloDetail } from '@trustmonitor/protocol';
import { firstKeptMs } from '../../history/retention/drop-expired.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { SumsOf } from '../../history/uptime/slo-sums.ts';
import { selectBudgetIncidents } from './slos-table.ts';
import { readTimelines, type Timelines } from '../../history/timeline/timelines.ts';
import { badVerdictsOf, listRegional, settledMs } from './measurement.ts';
import type { Objective } from './objectives.ts';
import { countsRequests, readRequests, serviceOf } from './requests.ts';
import type { Retention } from '../../platform/retention-periods.ts';

/** Far more than it takes to exhaust a budget. */
const MAX_INCIDENTS = 1_000;
const MAX_SHOWN = 200;

export interface SpendingOptions {
  readonly nowMs: number;
  /** The start of the window. */
  readonly fromMs: number;
  /** The whole budget. */
  readonly totalMs: number;
  readonly retention: Pick<Retention, 'minuteDays' | 'hourDays'>;
}

/** Requests are read from the finest retained rollups. */
export async function budgetSpending(
  db: Queryable,
  objective: Objective,
  { nowMs, fromMs, totalMs, retention }: SpendingOptions,
): Promise<SloDetail['spending']> {
  const monitors = objective.members.map(({ id }) => id);
  const grid: Grid = {
    toMs: settledMs(nowMs),
    minutesFromMs: Math.max(fromMs, firstKeptMs(nowMs, retention.minuteDays)),
    hoursFromMs: Math.max(fromMs, firstKeptMs(nowMs, retention.hourDays)),
    startsMs: [fromMs],
  };
  const window = [new Date(fromMs), new Date(nowMs)] as const;
  const incidents = await selectBudgetIncidents(db, monitors, window, MAX_INCIDENTS);
  const byMonitor = Map.groupBy(incidents, ({ monitor }) => monitor);
  const cutsMs = (monitor: string): number[] =>
    (byMonitor.get(monitor) ?? []).flatMap(({ from, resolvedAt }) => [
      from.getTime(),
      resolvedAt?.getTime() ?? nowMs,
    ]);
  const timelines = await readTimelines(db, monitors, { fromMs, toMs: nowMs }, nowMs, {
    cutsMs,
    byRegion: listRegional(objective),
  });
  const isByService = countsRequests(objective);
  const slices = isByService
    ? await failedRequests(db, objective, { grid, excluded: timelines.excluded })
    : listBadSlices(timelines, objective, (monitor) => [fromMs, ...cutsMs(monitor), nowMs]);
  const { byIncident, besideMs } = spendingOf(
    slices,
    incidents.map(({ incident: id, monitor, from, resolvedAt }) => ({
      id,
      monitor: isByService ? (serviceOf(objective, monitor) ?? '') : monitor,
      fromMs: from.getTime(),
      toMs: resolvedAt?.getTime() ?? Infinity,
    })),
  );
  const shown = incidents.flatMap(({ from, resolvedAt, ...incident }) => {
    const spentMs = Math.round(byIncident.get(incident.incident) ?? 0);
    if (spentMs === 0) return [];
    return {
      ...incident,
      from: formatTimestamp(from.getTime()),
      resolvedAt: resolvedAt === null ? null : formatTimestamp(resolvedAt.getTime()),
      spentMs,
      spentRatio: totalMs === 0 ? 0 : spentMs / totalMs,
    };
  });
  return { incidents: shown.slice(0, MAX_SHOWN), besideMs: Math.round(besideMs) };
}

/** Between each two of a monitor's cuts. */
function listBadSlices(
  { measure }: Timelines,
  { members, level }: Objective,
  cutsMs: (monitor: string) => number[],
): BadSlice[] {
  const bad = badVerdictsOf(level);
  return members.flatMap(({ id: monitor }) =>
    cutsMs(monitor)
      .toSorted((a, b) => a - b)
      .map((fromMs, i, all) => {
        const span = { fromMs, toMs: all[i + 1] ?? fromMs };
        return {
          ...span,
          monitor,
          badMs: measuredOf(measure(monitor, span, level.regions).timeMs, bad).badMs,
        };
      }),
  );
}

/** By service. Each request represents an equal share of the measured time. */
async function failedRequests(
  db: Queryable,
  objective: Objective,
  of: SumsOf,
): Promise<BadSlice[]> {
  const slices = await readRequests(db, objective, null, of);
  const total = (key: 'readMs' | 'requests'): number =>
    slices.reduce((sum, slice) => sum + slice[key], 0);
  const weightMs = total('readMs') / total('requests');
  return slices
    .filter(({ errors }) => errors > 0)
    .map(({ service, fromMs, widthMs, readMs, requests, errors }) => ({
      monitor: service,
      fromMs,
      toMs: fromMs + widthMs,
      badMs: errors * weightMs,
      weight: (requests * weightMs) / readMs,
    }));
}
