/** The state and deadlines of heartbeat monitors. */
import type { Span } from '@trustmonitor/evidence';
import { HEARTBEAT } from '../../platform/store/check-columns.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { UNFLUSHED } from '../../platform/store/unflushed.ts';
import {
  dueAfter,
  isExcused,
  planWarning,
  postpone,
  type Deadline,
  type Expected,
  type Gap,
} from './expected.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import type { Ping } from './pings-table.ts';
import { deleteRuns, postponeRuns } from './runs-table.ts';

export interface StoredHeartbeat {
  /** Silence beyond this is a failure. */
  readonly dueAtMs: number;
  /** The deadline and start of the oldest unfinished run; null if there is none, or no limit. */
  readonly runDueAtMs: number | null;
  readonly runStartedAtMs: number | null;
  readonly failing: boolean;
  readonly message: string | null;
  readonly exitCode: number | null;
  readonly lastOkAtMs: number | null;
  readonly lastFailAtMs: number | null;
  readonly lastStartAtMs: number | null;
}

export interface WatchedHeartbeat extends StoredHeartbeat {
  /** See `planWarning`. */
  readonly warnAtMs: number | null;
}

const END_RUN = 'run_due_at = case when given.has_own_run then before.run_due_at end';

/** SQL for `updateHeartbeat`: the update for each kind, and whether it changes the job's state. */
const EFFECTS = {
  ok: {
    set: `last_ok_at = given.at, failing = false, message = null, exit_code = null,
          due_at = given.due_at, warn_at = null, ${END_RUN}`,
    changes: `before.last_ok_at is null or before.failing or before.due_at < given.at
              or coalesce(before.run_due_at < given.at, false)`,
  },
  fail: {
    set: `last_fail_at = given.at, failing = true, message = given.message,
          exit_code = given.exit_code, ${END_RUN}`,
    changes: 'not before.failing',
  },
  // A run that starts on time is not late until its maximum duration has passed. Another start does not
  // prolong the run before it.
  start: {
    set: `last_start_at = given.at,
          run_due_at = case when given.has_own_run then before.run_due_at
                            else coalesce(before.run_due_at, given.due_at) end,
          run_started_at = case when before.run_due_at is null then given.at
                                else before.run_started_at end,
          warn_at = case when before.warn_at is not null then greatest(before.warn_at, given.due_at) end,
          due_at = case when before.due_at < given.at then before.due_at
                        else greatest(before.due_at, given.due_at) end`,
    changes: 'false',
  },
} as const;

interface Update extends Ping {
  readonly kind: keyof typeof EFFECTS;
  /** The deadline that this ping sets: of the run after a start, of the next ping after an end. */
  readonly dueAtMs: number | null;
  /** Whether its run is in `heartbeat_run`, so that it leaves the run without an id alone. */
  readonly hasOwnRun: boolean;
}

/** True if it changes the job's state. */
export async function updateHeartbeat(
  tx: Queryable,
  { monitor, kind, atMs, message, exitCode, dueAtMs, hasOwnRun }: Update,
): Promise<boolean> {
  const { set, changes } = EFFECTS[kind];
  const dueAt = dueAtMs === null ? null : new Date(dueAtMs);
  const { rows } = await tx.query<{ changes: boolean }>(
    `with given as (
       select $2::timestamptz as at, $3::text as message, $4::smallint as exit_code,
              $5::timestamptz as due_at, $6::boolean as has_own_run),
     before as (select h.* from heartbeat h where h.monitor = $1)
     update heartbeat h set ${set} from before, given where h.monitor = before.monitor
     returning ${changes} as changes`,
    [monitor, new Date(atMs), message, exitCode, dueAt, hasOwnRun],
  );
  return rows[0]?.changes === true;
}

/** An earlier ping must not take back the time that a gap has added. */
export async function keepDeadline(tx: Queryable, monitor: string, dueAt: Date): Promise<void> {
  await tx.query('update heartbeat set due_at = $2 where monitor = $1 and due_at < $2', [
    monitor,
    dueAt,
  ]);
}

export interface Settings {
  readonly dueAt: Date;
  readonly expected: Expected;
  readonly pingMethod: string | null;
}

/** Null if there is no such heartbeat monitor. */
export async function lockHeartbeat(tx: Queryable, monitor: string): Promise<Settings | null> {
  const { rows } = await tx.query<Settings>(
    `select ${HEARTBEAT} as expected,
            r.definition ->> 'pingMethod' as "pingMethod", h.due_at as "dueAt"
       from heartbeat h
       join monitor m on m.id = h.monitor and m.deleted_at is null
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where h.monitor = $1 for update of h`,
    [monitor],
  );
  return rows[0] ?? null;
}

export async function selectHeartbeats(
  db: Queryable,
  monitors: readonly string[],
): Promise<Map<string, WatchedHeartbeat>> {
  const { rows } = await db.query<WatchedHeartbeat & { monitor: string }>(
    `select monitor, failing, message, exit_code as "exitCode",
            ${epochMs('h.due_at')} as "dueAtMs", ${epochMs('run.due_at')} as "runDueAtMs",
            ${epochMs('run.started_at')} as "runStartedAtMs",
            ${epochMs('last_ok_at')} as "lastOkAtMs", ${epochMs('last_fail_at')} as "lastFailAtMs",
            ${epochMs('last_start_at')} as "lastStartAtMs", ${epochMs('warn_at')} as "warnAtMs"
       from heartbeat h
       left join lateral (
         select h.run_due_at as due_at, coalesce(h.run_started_at, h.last_start_at) as started_at
          where h.run_due_at is not null
         union all
         select r.due_at, r.started_at from heartbeat_run r where r.monitor = h.monitor
         order by due_at limit 1) as run on true
      where monitor = any($1::text[])`,
    [monitors],
  );
  return new Map(rows.map(({ monitor, ...heartbeat }) => [monitor, heartbeat]));
}

/** Each monitor's maintenance since its last success, counted from the announcement, with neighbours merged. */
export async function selectMaintenanceSince(
  db: Queryable,
  monitors: readonly string[],
): Promise<(Span & { readonly monitor: string })[]> {
  if (monitors.length === 0) return [];
  const { rows } = await db.query<Span & { monitor: string }>(
    `select monitor, ${epochMs('lower(span)')} as "fromMs", ${epochMs('upper(span)')} as "toMs"
       from (select h.monitor, unnest(range_agg(tstzrange(greatest(o.starts_at, s.recorded_at), o.ends_at))) as span
               from heartbeat h
               join maintenance_occurrence o on h.monitor = any(o.monitors)
                and o.ends_at > coalesce(h.last_ok_at, h.due_at - h.window_ms * interval '1 ms')
               join maintenance_statement s on s.occurrence = o.id and s.step = 'plan'
              where h.monitor = any($1::text[]) and o.ends_at > greatest(o.starts_at, s.recorded_at)
              group by h.monitor) as merged`,
    [monitors],
  );
  return rows;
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
     select $1, greatest(1, extract(epoch from $2::timestamptz - $now) * 1000), $2`,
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
        set due_at = $2, run_due_at = null, warn_at = null,
            window_ms = greatest(1, extract(epoch from $2::timestamptz - $now) * 1000)
      where monitor = $1`,
    [monitor, await dueNow(tx, expected)],
  );
  await deleteRuns(tx, monitor);
}

async function dueNow(tx: Queryable, expected: Expected): Promise<Date> {
  const { rows } = await tx.query<{ now: Date }>('select $now as now');
  return new Date(dueAfter(expected, rows[0]?.now.getTime() ?? Date.now()));
}

export async function deleteHeartbeats(tx: Queryable, monitors: readonly string[]): Promise<void> {
  if (monitors.length === 0) return;
  await tx.query('delete from ping where monitor = any($1::text[])', [monitors]);
  await tx.query('delete from heartbeat where monitor = any($1::text[])', [monitors]);
}

/** When pings could last be stored, and whether a coordinator besides `me` runs. Null before the first start. */
export async function selectListening(
  db: Queryable,
  me: string,
): Promise<{ readonly untilMs: number; readonly hasPeer: boolean } | null> {
  const { rows } = await db.query<{ untilMs: number; hasPeer: boolean }>(
    `select ${epochMs('heard_until')} as "untilMs",
            exists (select from coordinator where id <> $1 and expires_at > $now) as "hasPeer"
       from listening`,
    [me],
  );
  return rows[0] ?? null;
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

/** As `noteListening`, in one statement, but only if it was last noted after `sinceMs`. */
export async function extendListening(
  db: Queryable,
  sinceMs: number,
  nowMs: number,
): Promise<boolean> {
  const { rows } = await db.query(
    `update listening set heard_until = greatest(heard_until, $2) where heard_until > $1
     returning ${UNFLUSHED}`,
    [new Date(sinceMs), new Date(nowMs)],
  );
  return rows.length > 0;
}

/** Postpones the deadlines that had not passed when the gap began. */
export async function postponeDeadlines(tx: Queryable, gap: Gap): Promise<void> {
  const { fromMs, toMs } = gap;
  const { rows } = await tx.query<Deadline & { monitor: string; expected: Expected }>(
    `select h.monitor, ${epochMs('h.due_at')} as "dueAtMs", ${epochMs('h.last_ok_at')} as "lastOkAtMs",
            ${HEARTBEAT} as expected
       from heartbeat h
       join monitor m on m.id = h.monitor
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where h.due_at > $1 or h.run_due_at > $1 order by h.monitor for update of h`,
    [new Date(fromMs)],
  );
  const gapMs = toMs - fromMs;
  const dueAt = rows.map((row) => new Date(postpone(row.expected, row, gap)));
  const warnAt = rows
    .map((row) => planWarning(row.expected, row, gap))
    .map((ms) => (ms === null ? null : new Date(ms)));
  const excused = rows.flatMap((row) => (isExcused(row.expected, row, gap) ? row.monitor : []));
  await tx.query(
    `update heartbeat h
        set due_at = given.due_at, warn_at = coalesce(h.warn_at, given.warn_at),
            run_due_at = case when h.run_due_at <= $3 then h.run_due_at
                              when h.monitor <> all($5) then h.run_due_at + $4 * interval '1 ms' end
       from unnest($1::text[], $2::timestamptz[], $6::timestamptz[]) as given (monitor, due_at, warn_at)
      where h.monitor = given.monitor`,
    [rows.map(({ monitor }) => monitor), dueAt, new Date(fromMs), gapMs, excused, warnAt],
  );
  await postponeRuns(tx, fromMs, gapMs, excused);
}

/** False if a ping has come meanwhile. */
export async function claimWarning(tx: Queryable, monitor: string): Promise<boolean> {
  const { rows } = await tx.query(
    'update heartbeat set warn_at = null where monitor = $1 and warn_at <= $now returning monitor',
    [monitor],
  );
  return rows.length > 0;
}
