/** Stored pings and deadlines of heartbeat monitors. */
import type { Queryable } from '../../store/database.ts';
import { dueAfter, type Expected } from './expected.ts';
import { epochMs } from '../../store/sql-time.ts';

/** `start` does not count as a success. */
export type PingKind = 'ok' | 'fail' | 'start';

export interface Ping {
  readonly monitor: string;
  readonly kind: PingKind;
  readonly atMs: number;
  /** The job's error message; kept for `fail` only, and signed. */
  readonly message: string | null;
  readonly exitCode: number | null;
  /** The last lines that it printed; never signed. */
  readonly output: string | null;
}

export interface StoredHeartbeat {
  /** Silence beyond this is a failure. */
  readonly dueAtMs: number;
  /** The deadline of a started run; null if none is running, or there is no limit. */
  readonly runDueAtMs: number | null;
  readonly failing: boolean;
  readonly message: string | null;
  readonly exitCode: number | null;
  readonly lastOkAtMs: number | null;
  readonly lastFailAtMs: number | null;
  readonly lastStartAtMs: number | null;
}

/** SQL for `storePing`: the update for each kind, and whether it changes the job's state. */
const EFFECTS = {
  ok: {
    set: `last_ok_at = given.at, failing = false, message = null, exit_code = null,
          due_at = given.due_at, run_due_at = null`,
    changes: `before.failing or before.due_at < given.at
              or coalesce(before.run_due_at < given.at, false)`,
  },
  fail: {
    set: `last_fail_at = given.at, failing = true, message = given.message,
          exit_code = given.exit_code, run_due_at = null`,
    changes: 'not before.failing',
  },
  // A run that starts on time is not late until its maximum duration has passed.
  start: {
    set: `last_start_at = given.at, run_due_at = given.run_due_at,
          due_at = case when before.due_at < given.at then before.due_at
                        else greatest(before.due_at, given.run_due_at) end`,
    changes: 'false',
  },
} as const;

/** Null if there is no such heartbeat monitor. */
export async function storePing(
  db: Queryable,
  { monitor, kind, atMs, message, exitCode, output }: Ping,
): Promise<{ changes: boolean } | null> {
  const expected = await selectExpected(db, monitor);
  if (expected === null) return null;
  const { set, changes } = EFFECTS[kind];
  const dueAt = new Date(dueAfter(expected, atMs));
  const runDueAt = expected.maxRunMs === undefined ? null : new Date(atMs + expected.maxRunMs);
  const { rows } = await db.query<{ changes: boolean }>(
    `with given as (
       select $2::timestamptz as at, $3::text as message, $4::smallint as exit_code,
              $5::timestamptz as due_at, $6::timestamptz as run_due_at),
     before as (select h.* from heartbeat h where h.monitor = $1 for update of h),
     kept as (
       insert into ping (monitor, at, kind, exit_code, run_ms, output)
       select monitor, given.at, $7, given.exit_code,
              case when $7 <> 'start' and last_start_at > greatest(last_ok_at, last_fail_at, '-infinity')
                   then extract(epoch from given.at - last_start_at) * 1000 end, $8
         from before, given)
     update heartbeat h set ${set} from before, given where h.monitor = before.monitor
     returning ${changes} as changes`,
    [monitor, new Date(atMs), message, exitCode, dueAt, runDueAt, kind, output],
  );
  await dropOldPings(db, monitor);
  return rows[0] ?? null;
}

async function selectExpected(db: Queryable, monitor: string): Promise<Expected | null> {
  const { rows } = await db.query<{ expected: Expected }>(
    `select r.definition -> 'check' -> 'heartbeat' as expected
       from heartbeat h
       join monitor m on m.id = h.monitor and m.deleted_at is null
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where h.monitor = $1`,
    [monitor],
  );
  return rows[0]?.expected ?? null;
}

const KEPT_PINGS = 100;

async function dropOldPings(db: Queryable, monitor: string): Promise<void> {
  await db.query(
    `delete from ping where monitor = $1 and id <=
       (select id from ping where monitor = $1 order by id desc offset $2 limit 1)`,
    [monitor, KEPT_PINGS],
  );
}

export interface StoredPing extends Omit<Ping, 'monitor' | 'message'> {
  readonly runMs: number | null;
}

/** Newest first. */
export async function selectPings(db: Queryable, monitor: string): Promise<StoredPing[]> {
  const { rows } = await db.query<StoredPing>(
    `select ${epochMs('at')} as "atMs", kind, exit_code as "exitCode", run_ms::float8 as "runMs", output
       from ping where monitor = $1 order by id desc`,
    [monitor],
  );
  return rows;
}

export async function selectHeartbeats(
  db: Queryable,
  monitors: readonly string[],
): Promise<Map<string, StoredHeartbeat>> {
  const { rows } = await db.query<StoredHeartbeat & { monitor: string }>(
    `select monitor, failing, message, exit_code as "exitCode",
            ${epochMs('due_at')} as "dueAtMs", ${epochMs('run_due_at')} as "runDueAtMs",
            ${epochMs('last_ok_at')} as "lastOkAtMs", ${epochMs('last_fail_at')} as "lastFailAtMs",
            ${epochMs('last_start_at')} as "lastStartAtMs"
       from heartbeat where monitor = any($1::text[])`,
    [monitors],
  );
  return new Map(rows.map(({ monitor, ...heartbeat }) => [monitor, heartbeat]));
}

/** Resets the state of a new or recreated monitor. */
export async function startHeartbeat(
  tx: Queryable,
  monitor: string,
  expected: Expected,
): Promise<void> {
  await deleteHeartbeats(tx, [monitor]);
  await tx.query(
    `insert into heartbeat (monitor, window_ms, due_at)
     select $1, greatest(1, extract(epoch from $2::timestamptz - now()) * 1000), $2`,
    [monitor, await dueNow(tx, expected)],
  );
}

/** Restarts the deadline after the schedule has changed. */
export async function renewHeartbeat(
  tx: Queryable,
  monitor: string,
  expected: Expected,
): Promise<void> {
  await tx.query(
    `update heartbeat
        set due_at = $2, run_due_at = null,
            window_ms = greatest(1, extract(epoch from $2::timestamptz - now()) * 1000)
      where monitor = $1`,
    [monitor, await dueNow(tx, expected)],
  );
}

async function dueNow(tx: Queryable, expected: Expected): Promise<Date> {
  const { rows } = await tx.query<{ now: Date }>('select now() as now');
  return new Date(dueAfter(expected, rows[0]?.now.getTime() ?? Date.now()));
}

export async function deleteHeartbeats(tx: Queryable, monitors: readonly string[]): Promise<void> {
  if (monitors.length === 0) return;
  await tx.query('delete from ping where monitor = any($1::text[])', [monitors]);
  await tx.query('delete from heartbeat where monitor = any($1::text[])', [monitors]);
}

/** Records that pings can be stored now, and returns the time of the previous record. */
export async function noteListening(tx: Queryable, nowMs: number): Promise<number> {
  const now = new Date(nowMs);
  await tx.query('insert into listening (heard_until) values ($1) on conflict do nothing', [now]);
  const { rows } = await tx.query<{ heard_until: Date }>(
    'select heard_until from listening for update',
  );
  await tx.query('update listening set heard_until = greatest(heard_until, $1)', [now]);
  return rows[0]?.heard_until.getTime() ?? nowMs;
}

/**
 * Postpones deadlines that had not passed at `fromMs`: by the gap up to `toMs`, or, with `restart`,
 * to a full period after it.
 */
export async function postponeDeadlines(
  tx: Queryable,
  { fromMs, toMs, restart }: { fromMs: number; toMs: number; restart: boolean },
): Promise<void> {
  const { rows } = await tx.query<{ monitor: string; due_at: Date; expected: Expected }>(
    `select h.monitor, h.due_at, r.definition -> 'check' -> 'heartbeat' as expected
       from heartbeat h
       join monitor m on m.id = h.monitor
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where h.due_at > $1 or h.run_due_at > $1 order by h.monitor for update of h`,
    [new Date(fromMs)],
  );
  const gapMs = toMs - fromMs;
  const dueAt = rows.map(({ due_at: due, expected }) => {
    const wasLate = due.getTime() <= fromMs;
    const later = wasLate ? due.getTime() : due.getTime() + gapMs;
    return new Date(restart && !wasLate ? Math.max(later, dueAfter(expected, toMs)) : later);
  });
  await tx.query(
    `update heartbeat h
        set due_at = given.due_at,
            run_due_at = case when h.run_due_at > $3 then h.run_due_at + $4 * interval '1 ms'
                              else h.run_due_at end
       from unnest($1::text[], $2::timestamptz[]) as given (monitor, due_at)
      where h.monitor = given.monitor`,
    [rows.map(({ monitor }) => monitor), dueAt, new Date(fromMs), gapMs],
  );
}
