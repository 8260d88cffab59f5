/**
 * Derives a heartbeat monitor's vote from its pings. The text goes into the signed result. Pure.
 *
 *     waiting  no deadline has passed, and the job has never succeeded: the vote abstains
 *     up       no deadline has passed
 *     failed   the latest ping is a failure, until the next ok
 *     missed   a ping is overdue, until the next ok; or a run takes too long, until it ends or is given up
 */
import { formatDuration, formatTimestamp, type FailureV1, type Vote } from '@trustmonitor/protocol';
import type { Expected } from './expected.ts';
import type { StoredHeartbeat } from './heartbeats-table.ts';

export interface Judgement {
  readonly outcome: Vote;
  readonly failure: FailureV1 | null;
}

export function judge(expected: Expected, heartbeat: StoredHeartbeat, nowMs: number): Judgement {
  if (heartbeat.failing) return down('heartbeat_failed', failedDetail(heartbeat));
  if (heartbeat.runDueAtMs !== null && nowMs > heartbeat.runDueAtMs) {
    return down('heartbeat_missed', overrunDetail(heartbeat, expected.maxRunMs ?? 0));
  }
  if (nowMs <= heartbeat.dueAtMs) {
    return { outcome: heartbeat.lastOkAtMs === null ? 'abstain' : 'up', failure: null };
  }
  const due = `it was due by ${formatTimestamp(heartbeat.dueAtMs)}`;
  const detail = `${lastOk(heartbeat)}; ${expectation(expected)}: ${due}${started(heartbeat)}`;
  return down('heartbeat_missed', detail);
}

export function describeExcuse(expected: Expected, heartbeat: StoredHeartbeat): string {
  const due = formatTimestamp(heartbeat.dueAtMs);
  return `${lastOk(heartbeat)}; ${expectation(expected)}. TrustMonitor was down in between and may have missed a ping, so the job counts as down only after ${due}`;
}

function expectation(expected: Expected): string {
  const when =
    'cron' in expected
      ? `at "${expected.cron}" in ${expected.timezone}`
      : `every ${formatDuration(expected.periodMs)}`;
  return `expected ${when}, with ${formatDuration(expected.graceMs)} of grace`;
}

function overrunDetail(heartbeat: StoredHeartbeat, maxRunMs: number): string {
  const since = formatTimestamp(heartbeat.runStartedAtMs ?? 0);
  const limit = `may take ${formatDuration(maxRunMs)}`;
  return `started at ${since} and has not ended; a run ${limit}; ${lastOk(heartbeat)}`;
}

function down(failureClass: FailureV1['class'], detail: string): Judgement {
  return { outcome: 'down', failure: { class: failureClass, attribution: 'target', detail } };
}

function failedDetail(heartbeat: StoredHeartbeat): string {
  const at =
    heartbeat.lastFailAtMs === null ? '' : ` at ${formatTimestamp(heartbeat.lastFailAtMs)}`;
  const { message, exitCode } = heartbeat;
  const code = exitCode === null ? null : `exit code ${exitCode}`;
  const reason = message === null ? (code ?? 'without a message') : `"${message}"`;
  return `failed${at}: ${reason}; ${lastOk(heartbeat)}`;
}

function lastOk({ lastOkAtMs }: StoredHeartbeat): string {
  return lastOkAtMs === null ? 'no ok ping ever' : `last ok ping at ${formatTimestamp(lastOkAtMs)}`;
}

/** Distinguishes a hanging job from one that never ran. */
function started({ lastStartAtMs, lastOkAtMs }: StoredHeartbeat): string {
  if (lastStartAtMs === null || lastStartAtMs < (lastOkAtMs ?? 0)) return '';
  return `; it started at ${formatTimestamp(lastStartAtMs)} and has not ended`;
}
