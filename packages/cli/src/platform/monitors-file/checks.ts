/** The server's checks of monitors and schedules, so that `validate` needs no server. */
import { requireRuns, requireSchedule } from '@trustmonitor/alerting';
import type { Checks } from '@trustmonitor/import/monitors-file';
import { validateMonitor } from '@trustmonitor/probes/validate';
import { completeMaintenance, type CheckDefinition } from '@trustmonitor/protocol';

export const CHECKS: Checks = {
  monitor: (input, defaults) => requireCron(validateMonitor(input, defaults).monitor.check),
  window: (input) => requireSchedule(completeMaintenance(input).schedule, Date.now()),
};

function requireCron(check: CheckDefinition): void {
  if (check.type !== 'heartbeat' || !('cron' in check.heartbeat)) return;
  requireRuns(check.heartbeat, Date.now(), { pointer: '/heartbeat' });
}
