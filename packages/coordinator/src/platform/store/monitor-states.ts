import type { MonitorState } from '@trustmonitor/quorum';
import type { Queryable } from './database.ts';
import { textArray, timeArray } from './arrays.ts';

export interface StateRow {
  readonly monitor: string;
  /** The shard under whose lease it was decided. */
  readonly shard: number;
  readonly state: MonitorState;
  readonly lastRoundAtMs: number;
  /** When that round's verdict expires. */
  readonly standsUntilMs: number;
}

/**
 * Writes a turn's states in one statement. Skips monitors that have since moved to another shard,
 * whose owner now decides for them.
 */
export async function upsertStates(tx: Queryable, rows: readonly StateRow[]): Promise<void> {
  if (rows.length === 0) return;
  await tx.query(
    `insert into monitor_state (monitor, state, verdict, last_round_at, traced_at, stands_until)
     select decided.monitor, decided.state, decided.verdict, decided.last_round_at,
            decided.last_round_at, decided.stands_until
       from unnest($1::text[], $2::text[]::jsonb[], $3::text[], $4::timestamptz[],
                   $5::smallint[], $6::timestamptz[])
         as decided (monitor, state, verdict, last_round_at, shard, stands_until)
      -- As a join, this reads all monitors in every turn.
      where decided.shard = (select shard from monitor where id = decided.monitor)
     on conflict (monitor) do update
       set state = excluded.state, verdict = excluded.verdict,
           last_round_at = excluded.last_round_at, traced_at = excluded.traced_at,
           stands_until = excluded.stands_until, updated_at = now()`,
    [
      textArray(rows.map((row) => row.monitor)),
      textArray(rows.map((row) => JSON.stringify(row.state))),
      rows.map((row) => row.state.verdict),
      timeArray(rows.map((row) => row.lastRoundAtMs)),
      rows.map((row) => row.shard),
      timeArray(rows.map((row) => row.standsUntilMs)),
    ],
  );
}

/** Resets a monitor to the state of a newly created one. */
export async function deleteState(tx: Queryable, monitor: string): Promise<void> {
  await tx.query('delete from monitor_state where monitor = $1', [monitor]);
}

/** Those that are down, or whose outage is being confirmed. */
export async function selectFailingMonitors(
  db: Queryable,
  among: readonly string[],
): Promise<Set<string>> {
  if (among.length === 0) return new Set();
  const { rows } = await db.query<{ monitor: string }>(
    `select monitor from monitor_state
      where monitor = any($1::text[]) and 'down' in (verdict, state -> 'streak' ->> 'towards')`,
    [among],
  );
  return new Set(rows.map(({ monitor }) => monitor));
}
