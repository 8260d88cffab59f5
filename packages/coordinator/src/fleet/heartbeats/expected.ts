/** When a job's next ping is due, by its period or schedule. */
import { nextRun, requireRuns } from '@trustmonitor/alerting';
import type { HeartbeatCheck, CheckDefinition } from '@trustmonitor/protocol';

export type Expected = HeartbeatCheck['heartbeat'];

/** Allows for clock skew: a ping this early counts for the upcoming run. */
const AHEAD_MS = 5_000;

/** The deadline, including grace. `afterMs`: the last ping, or the start of monitoring. */
export function dueAfter(expected: Expected, afterMs: number): number {
  if (!('cron' in expected)) return afterMs + expected.periodMs + expected.graceMs;
  const next = nextRun(expected, afterMs + AHEAD_MS);
  return (next ?? FAR_AHEAD_MS) + expected.graceMs;
}

/** The deadline of a schedule that has no further runs. */
const FAR_AHEAD_MS = Date.UTC(9999, 0, 1);

/** Throws `input.invalid` for a schedule that is malformed or never runs. */
export function requireExpectable(check: CheckDefinition, nowMs: number): void {
  if (check.type !== 'heartbeat' || !('cron' in check.heartbeat)) return;
  requireRuns(check.heartbeat, nowMs, { pointer: '/heartbeat' });
}
