/** Which monitors are in maintenance now. */
import { maintenanceOf, type PlannedWindow } from '@trustmonitor/alerting';
import { formatTimestamp, type MonitorResource, type PlanResult } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectWindowsOwned } from './maintenance-table.ts';
import {
  findSelector,
  selectAnnounced,
  selectRunning,
  type WholeOccurrence,
} from './occurrences-table.ts';
import { selectSelectable, type TeamMonitor } from '../../platform/store/selectable-table.ts';
import type { Reach } from '../../platform/teams/index.ts';

/** Running occurrences, in the form that `maintenanceOf` expects. */
export async function runningWindows(db: Queryable, nowMs: number): Promise<PlannedWindow[]> {
  return (await selectRunning(db, nowMs)).map(planned);
}

/** Those that had not ended by that time. */
export async function windowsSince(db: Queryable, sinceMs: number): Promise<PlannedWindow[]> {
  return (await selectAnnounced(db, sinceMs)).map(planned);
}

function planned(occurrence: WholeOccurrence): PlannedWindow {
  const { window, definition, startsAtMs, endsAtMs } = occurrence;
  return {
    id: window,
    selector: findSelector(occurrence),
    fromMs: startsAtMs,
    untilMs: endsAtMs,
    reason: definition.reason,
  };
}

export function shownMaintenance(
  running: readonly PlannedWindow[],
  monitor: TeamMonitor,
  nowMs: number,
): MonitorResource['inMaintenance'] {
  const found = maintenanceOf(running, monitor, nowMs);
  if (found === null) return null;
  return { window: found.id, until: formatTimestamp(found.until), reason: found.reason };
}

/**
 * The running windows of an apply's owner and of its monitors. The file does not show them all: an occurrence
 * outlives an edit of its window, and the deletion of its line.
 */
export async function runningAfter(
  db: Queryable,
  { owner, changes }: PlanResult,
  nowMs: number,
  reach: Reach,
): Promise<Pick<PlanResult, 'inMaintenance'>> {
  const running = await selectRunning(db, nowMs);
  if (running.length === 0) return {};
  const applied = new Set(changes.flatMap(({ id, action }) => (action === 'delete' ? [] : id)));
  const owned = new Set(await selectWindowsOwned(db, owner, []));
  const inMaintenance = running
    .filter(
      ({ window, claim, monitors }) =>
        monitors.some((id) => applied.has(id)) || (owned.has(window) && reach.has(claim)),
    )
    .map(planned)
    .map(({ id, untilMs, reason }) => ({ window: id, until: formatTimestamp(untilMs), reason }));
  return inMaintenance.length === 0 ? {} : { inMaintenance };
}

export async function countInMaintenance(
  db: Queryable,
  nowMs: number,
  reach: Reach,
): Promise<number> {
  const running = await runningWindows(db, nowMs);
  if (running.length === 0) return 0;
  const monitors = (await selectSelectable(db)).filter((monitor) => reach.has(monitor));
  return monitors.filter((monitor) => maintenanceOf(running, monitor, nowMs) !== null).length;
}
