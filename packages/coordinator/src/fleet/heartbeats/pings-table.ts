/** The latest pings of each heartbeat monitor. */
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import type { PingKind } from './signal.ts';

export interface Ping {
  readonly monitor: string;
  readonly kind: PingKind;
  readonly atMs: number;
  /** The job's id for this run. */
  readonly rid: string | null;
  /** The job's error message; kept for `fail` only, and signed. */
  readonly message: string | null;
  readonly exitCode: number | null;
  /** The last lines that it printed; never signed. */
  readonly output: string | null;
}

const KEPT_PINGS = 100;

export async function insertPing(tx: Queryable, ping: Ping, runMs: number | null): Promise<void> {
  const { monitor, atMs, kind, rid, exitCode, output } = ping;
  await tx.query(
    `insert into ping (monitor, at, kind, rid, exit_code, run_ms, output)
     values ($1, $2, $3, $4, $5, $6, $7)`,
    [monitor, new Date(atMs), kind, rid, exitCode, runMs, output],
  );
}

export async function dropOldPings(tx: Queryable, monitor: string): Promise<void> {
  await tx.query(
    `delete from ping where monitor = $1 and id <=
       (select id from ping where monitor = $1 order by id desc offset $2 limit 1)`,
    [monitor, KEPT_PINGS],
  );
}

/** When the run with this id, or without one, started; null if it reported no start, or has ended. */
export async function selectStart(tx: Queryable, { monitor, rid }: Ping): Promise<number | null> {
  const { rows } = await tx.query<{ kind: PingKind; atMs: number }>(
    `select kind, ${epochMs('at')} as "atMs" from ping
      where monitor = $1 and rid is not distinct from $2 and kind <> 'log'
      order by id desc limit 1`,
    [monitor, rid],
  );
  return rows[0]?.kind === 'start' ? rows[0].atMs : null;
}

/** Whether it is stored already, or a later ping has made it obsolete. The next run's start leaves an end valid. */
export async function isOvertaken(tx: Queryable, { monitor, atMs, kind }: Ping): Promise<boolean> {
  const { rows } = await tx.query(
    "select from ping where monitor = $1 and at >= $2 and kind in ('ok', 'fail', $3) limit 1",
    [monitor, new Date(atMs), kind],
  );
  return rows.length > 0;
}

export interface StoredPing extends Omit<Ping, 'monitor' | 'message'> {
  readonly runMs: number | null;
}

/** Newest first. */
export async function selectPings(db: Queryable, monitor: string): Promise<StoredPing[]> {
  const { rows } = await db.query<StoredPing>(
    `select ${epochMs('at')} as "atMs", kind, rid, exit_code as "exitCode",
            run_ms::float8 as "runMs", output
       from ping where monitor = $1 order by id desc`,
    [monitor],
  );
  return rows;
}
