/** When a job's next ping is due, by its period or schedule. */
import { nextJobRun, requireRuns } from '@trustmonitor/alerting';
import { decodeCheck, type HeartbeatCheck, type CheckDefinition } from '@trustmonitor/protocol';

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
  /** For some of it, no coordinator ran that could have kept a ping in memory. */
  readonly isUnattended: boolean;
}

/** A job that pings this often is frequent: waiting for its next ping delays an alert only a little. */
export const NEXT_PING_MS = 900_000;

/** `curl --retry 8` gives up after about this time. */
export const LONG_GAP_MS = 240_000;

export interface Deadline {
  readonly dueAtMs: number;
  readonly lastOkAtMs: number | null;
}

/** The deadline after a gap: see `ping-availability.ts`. */
export function postpone(expected: Expected, deadline: Deadline, gap: Gap): number {
  const [{ dueAtMs }, { fromMs, toMs, restart }] = [deadline, gap];
  if (dueAtMs <= fromMs) return dueAtMs;
  const laterMs = dueAtMs + toMs - fromMs;
  const getsNext =
    (restart && mayHavePingedIn(expected, deadline, gap)) ||
    (wasDueIn(expected, deadline, gap) && isNextSoon(expected, gap)) ||
    isExcused(expected, deadline, gap);
  return getsNext ? Math.max(laterMs, dueAfter(expected, toMs)) : laterMs;
}

/**
 * A lost ping looks like a job that did not run. So if a gap moves a rare job's deadline, the old one still warns, once
 * the job has had time to retry. Null if the new deadline is soon enough.
 */
export function planWarning(expected: Expected, deadline: Deadline, gap: Gap): number | null {
  const { fromMs, toMs } = gap;
  const warnAtMs = Math.max(deadline.dueAtMs, toMs) + Math.min(toMs - fromMs, LONG_GAP_MS);
  return postpone(expected, deadline, gap) > warnAtMs && !isNextSoon(expected, gap)
    ? warnAtMs
    : null;
}

/** Whether a rare job's ping may have been lost. Never twice in a row, or a nightly restart would hide a dead job. */
export function isExcused(expected: Expected, deadline: Deadline, gap: Gap): boolean {
  const { dueAtMs, lastOkAtMs } = deadline;
  if (!gap.isUnattended || lastOkAtMs === null || !wasDueIn(expected, deadline, gap)) return false;
  const secondMs = dueAfter(expected, dueAfter(expected, lastOkAtMs) - expected.graceMs);
  return dueAtMs < secondMs - AHEAD_MS && !isNextSoon(expected, gap);
}

const wasDueIn = ({ graceMs }: Expected, { dueAtMs }: Deadline, { fromMs, toMs }: Gap): boolean =>
  dueAtMs > fromMs && dueAtMs - graceMs <= toMs + AHEAD_MS;

/** The runs of a job with a period differ in length, so its ping may come this share of the period early. */
const EARLY_SHARE = 0.1;

function mayHavePingedIn(expected: Expected, deadline: Deadline, gap: Gap): boolean {
  const earlyMs = 'cron' in expected ? 0 : expected.periodMs * EARLY_SHARE;
  return wasDueIn(expected, deadline, { ...gap, toMs: gap.toMs + earlyMs });
}

const isNextSoon = (expected: Expected, { toMs }: Gap): boolean =>
  dueAfter(expected, toMs) - expected.graceMs - toMs <= NEXT_PING_MS;

/** The deadline of a schedule that has no further runs. */
const FAR_AHEAD_MS = Date.UTC(9999, 0, 1);

/** Throws `input.invalid` for a schedule that is malformed or never runs. */
export function requireExpectable(check: CheckDefinition, nowMs: number): void {
  const decoded = decodeCheck(check);
  if (decoded.type !== 'heartbeat' || !('cron' in decoded.heartbeat)) return;
  requireRuns(decoded.heartbeat, nowMs, { pointer: '/heartbeat' });
}
