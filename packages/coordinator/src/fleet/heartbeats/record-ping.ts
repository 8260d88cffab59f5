/** Records a job's ping: its history, its runs and the monitor's deadline. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { dueAfter, type Expected } from './expected.ts';
import { keepDeadline, lockHeartbeat, type Settings, updateHeartbeat } from './heartbeats-table.ts';
import { dropOldPings, insertPing, isOvertaken, selectStart, type Ping } from './pings-table.ts';
import { endRun, giveUpRuns, insertRun } from './runs-table.ts';

/**
 * Null if there is no such heartbeat monitor. `changes`: whether the job's state is another one now. Throws
 * `method.not_allowed` if the monitor demands POST.
 */
export function recordPing(
  database: Database,
  ping: Ping,
  method: string,
): Promise<{ changes: boolean } | null> {
  return database.transaction(async (tx) => {
    const found = await lockHeartbeat(tx, ping.monitor);
    return found && applyPing(tx, ping, method, found);
  });
}

/** For a ping that could not be stored when it came. It may be given twice. True if it changes the job's state. */
export function recordLatePing(database: Database, ping: Ping, method: string): Promise<boolean> {
  return database.transaction(async (tx) => {
    const found = await lockHeartbeat(tx, ping.monitor);
    if (found === null || (await isOvertaken(tx, ping))) return false;
    const { changes } = await applyPing(tx, ping, method, found);
    await keepDeadline(tx, ping.monitor, found.dueAt);
    return changes;
  });
}

async function applyPing(
  tx: Queryable,
  ping: Ping,
  method: string,
  found: Settings,
): Promise<{ changes: boolean }> {
  if (found.pingMethod === 'POST' && method !== 'POST') {
    throw new TrustMonitorError('method.not_allowed', 'this monitor takes pings only by POST', {
      hint: 'The ping was not recorded. Send it with curl -X POST.',
    });
  }
  const { kind, atMs } = ping;
  const isEnd = kind === 'ok' || kind === 'fail';
  const startedAtMs = isEnd ? await selectStart(tx, ping) : null;
  await insertPing(tx, ping, startedAtMs === null ? null : Math.max(0, atMs - startedAtMs));
  await dropOldPings(tx, ping.monitor);
  if (kind === 'log') return { changes: false };
  const changes = isEnd
    ? await recordEnd(tx, { ...ping, kind }, found.expected, startedAtMs ?? atMs)
    : await recordStart(tx, ping, found.expected);
  return { changes };
}

async function recordStart(tx: Queryable, ping: Ping, { maxRunMs }: Expected): Promise<boolean> {
  const { rid, atMs } = ping;
  const dueAtMs = maxRunMs === undefined ? null : atMs + maxRunMs;
  if (rid !== null && dueAtMs !== null) await insertRun(tx, { ...ping, rid, dueAtMs });
  return updateHeartbeat(tx, { ...ping, kind: 'start', dueAtMs, hasOwnRun: rid !== null });
}

async function recordEnd(
  tx: Queryable,
  ping: Ping & { readonly kind: 'ok' | 'fail' },
  expected: Expected,
  startedAtMs: number,
): Promise<boolean> {
  const { rid, atMs, kind } = ping;
  const run = rid === null ? null : await endRun(tx, { ...ping, rid });
  const hasGivenUp = kind === 'ok' && (await giveUpRuns(tx, { ...ping, startedAtMs }));
  const dueAtMs = dueAfter(expected, atMs);
  const changes = await updateHeartbeat(tx, { ...ping, dueAtMs, hasOwnRun: run !== null });
  return changes || hasGivenUp || run?.wasOverdue === true;
}
