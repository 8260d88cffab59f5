/**
 * Runs that a job started under an id (`rid`), for monitors with a `maxRuntime`.
 *
 *     running -- a success or failure with its id --------------------> ended
 *     running -- maxRuntime passes -----------------------------------> overdue: the monitor is down
 *     overdue -- a success or failure with its id --------------------> ended
 *     overdue -- another run starts during the incident and succeeds --> given up
 *
 * A killed run never reports, so it must be given up at some time, but not before it has opened an incident.
 */
import type { Queryable } from '../../platform/store/database.ts';

/** The oldest runs are the first to be overdue, so further ones add nothing. */
const MAX_RUNS = 1_000;

/** A repeated start, as from `curl --retry`, keeps the first deadline. */
export async function insertRun(
  tx: Queryable,
  run: { monitor: string; rid: string; atMs: number; dueAtMs: number },
): Promise<void> {
  await tx.query(
    `insert into heartbeat_run (monitor, rid, started_at, due_at)
     select $1, $2, $3, $4 where (select count(*) from heartbeat_run where monitor = $1) < $5
     on conflict do nothing`,
    [run.monitor, run.rid, new Date(run.atMs), new Date(run.dueAtMs), MAX_RUNS],
  );
}

/** Null if there is no such run. */
export async function endRun(
  tx: Queryable,
  run: { monitor: string; rid: string; atMs: number },
): Promise<{ wasOverdue: boolean } | null> {
  const { rows } = await tx.query<{ wasOverdue: boolean }>(
    `delete from heartbeat_run where monitor = $1 and rid = $2
     returning due_at < $3 as "wasOverdue"`,
    [run.monitor, run.rid, new Date(run.atMs)],
  );
  return rows[0] ?? null;
}

/** Drops overdue runs if the successful run began during the open incident. True if there were any. */
export async function giveUpRuns(
  tx: Queryable,
  success: { monitor: string; startedAtMs: number; atMs: number },
): Promise<boolean> {
  const { rows } = await tx.query(
    `delete from heartbeat_run where monitor = $1 and due_at < $3
        and exists (select from incident
                     where monitor = $1 and resolved_at is null and opened_at <= $2)
     returning rid`,
    [success.monitor, new Date(success.startedAtMs), new Date(success.atMs)],
  );
  return rows.length > 0;
}

export async function deleteRuns(tx: Queryable, monitor: string): Promise<void> {
  await tx.query('delete from heartbeat_run where monitor = $1', [monitor]);
}

/** Postpones the deadlines that had not passed at `fromMs`. The runs of `excused` monitors may have ended unheard. */
export async function postponeRuns(
  tx: Queryable,
  fromMs: number,
  gapMs: number,
  excused: readonly string[],
): Promise<void> {
  await tx.query(
    `with ended as (delete from heartbeat_run where due_at > $1 and monitor = any($3))
     update heartbeat_run set due_at = due_at + $2 * interval '1 ms' where due_at > $1 and monitor <> all($3)`,
    [new Date(fromMs), gapMs, excused],
  );
}
