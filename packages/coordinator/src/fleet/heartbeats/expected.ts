/** When a job's next ping is due, by its period or schedule. */
import { nextJobRun, requireRuns } from '@trustmonitor/alerting';
import type { HeartbeatCheck, CheckDefinition } from '@trustmonitor/protocol';

export type Expected = HeartbeatCheck['heartbeat'];

/** Allows for clock skew: a ping this early counts for the upcoming run. */
const AHEAD_MS = 5_000;

/** The deadline, including grace. `afterMs`: the last ping, or the start of monitoring. */
export function dueAfter(expected: Expected, afterMs: number): number {
  if (!('cron' in expected)) return afterMs + expected.periodMs + expected.graceMs;
  const next = nextJobRun(expected, afterMs + AHEAD_MS);
  return (next ?? FAR_AHEAD_MS) + expected.graceMs;
}

/** A time in which pings could not be stored. */
export interface Gap {
  readonly fromMs: number;
  readonly toMs: number;
  /** It outlasts the retries of jobs. */
  readonly restart: boolean;
}

/** After a short gap, a ping that may be lost delays an alert by this much at most. */
export const NEXT_PING_MS = 900_000;

/** The deadline after a gap: see `ping-availability.ts`. */
export function postpone(
  expected: Expected,
  dueAtMs: number,
  { fromMs, toMs, restart }: Gap,
): number {
  if (dueAtMs <= fromMs) return dueAtMs;
  const laterMs = dueAtMs + toMs - fromMs;
  const nextMs = dueAfter(expected, toMs);
  const mayBeLost = dueAtMs - expected.graceMs <= toMs + AHEAD_MS;
  const isNextSoon = nextMs - expected.graceMs - toMs <= NEXT_PING_MS;
  return restart || (mayBeLost && isNextSoon) ? Math.max(laterMs, nextMs) : laterMs;
}

/** The deadline of a schedule that has no further runs. */
const FAR_AHEAD_MS = Date.UTC(9999, 0, 1);

/** Throws `input.invalid` for a schedule that is malformed or never runs. */
export function requireExpectable(check: CheckDefinition, nowMs: number): void {
  if (check.type !== 'heartbeat' || !('cron' in check.heartbeat)) return;
  requireRuns(check.heartbeat, nowMs, { pointer: '/heartbeat' });
}
