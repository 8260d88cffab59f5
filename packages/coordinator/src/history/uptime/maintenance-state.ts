/** Which monitors people see as in maintenance, instead of up or down. */
import { mayBeSelected, type MonitorResource } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectOpenIncidents } from '../../platform/store/incidents.ts';
import type { TeamMonitor } from '../../platform/store/selectable-table.ts';
import { runningWindows, shownMaintenance } from '../maintenance/running.ts';
import { addOutages } from '../timeline/outages.ts';

export type MaintenanceState = (
  monitor: TeamMonitor,
) => Pick<MonitorResource, 'inMaintenance' | 'planned'>;

/** Maintenance never hides an outage. */
export async function readMaintenanceState(
  db: Queryable,
  nowMs: number,
): Promise<MaintenanceState> {
  const running = await runningWindows(db, nowMs);
  const open =
    running.length === 0 ? [] : await addOutages(db, await selectOpenIncidents(db), nowMs);
  const failing = new Set(open.flatMap(({ monitor, isPlanned }) => (isPlanned ? [] : monitor)));
  const mayBeCovered = mayBeSelected(running.map(({ selector }) => selector));
  return (monitor) => {
    if (!mayBeCovered(monitor)) return { inMaintenance: null };
    const inMaintenance = shownMaintenance(running, monitor, nowMs);
    const isPlanned = inMaintenance !== null && !failing.has(monitor.id);
    return { inMaintenance, ...(isPlanned && { planned: true }) };
  };
}
