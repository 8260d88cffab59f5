/** The server's checks of monitors and schedules, so that `validate` needs no server. */
import { requireRuns, requireSchedule } from '@trustmonitor/alerting';
import type { Checks } from '@trustmonitor/import/monitors-file';
import { validateMonitor } from '@trustmonitor/probes/validate';
import { completeMaintenance, decodeCheck, type CheckDefinition } from '@trustmonitor/protocol';

export const CHECKS: Checks = {
  monitor: (input, defaults) => requireCron(validateMonitor(input, defaults).monitor.check),
  window: (input) => requireSchedule(completeMaintenance(input).schedule, Date.now()),
};

function requireCron(check: CheckDefinition): void {
  const decoded = decodeCheck(check);
  if (decoded.type !== 'heartbeat' || !('cron' in decoded.heartbeat)) return;
  requireRuns(decoded.heartbeat, Date.now(), { pointer: '/heartbeat' });
}
