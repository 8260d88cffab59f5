import { uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import type { Queryable } from './database.ts';
import { plainArray, textArray, timeArray } from './arrays.ts';
import { callFunction, type Arguments } from './functions.ts';
import { epochMs } from './sql-time.ts';

export interface StateRow {
  readonly monitor: string;
  /** The shard under whose lease it was decided. */
  readonly shard: number;
  readonly state: MonitorState;
  readonly lastRound: Uuid7;
  /** Whether all of the turn's rounds went to the journal. */
  readonly isSteady: boolean;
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
    `insert into monitor_state (monitor, state, verdict, last_round_at, traced_at, stands_until, steady_round, rotation)
     select decided.monitor, decided.state, decided.verdict, decided.last_round_at,
            decided.last_round_at, decided.stands_until, decided.round, (decided.state ->> 'rotation')::bigint
       from unnest($1::text[], $2::text[]::jsonb[], $3::text[], $4::timestamptz[],
                   $5::smallint[], $6::timestamptz[], $7::uuid[])
         as decided (monitor, state, verdict, last_round_at, shard, stands_until, round)
      -- As a join, this reads all monitors in every turn.
      where decided.shard = (select shard from monitor where id = decided.monitor)
     on conflict (monitor) do update
       set state = excluded.state, verdict = excluded.verdict,
           last_round_at = excluded.last_round_at, traced_at = excluded.traced_at,
           stands_until = excluded.stands_until, updated_at = now(),
           steady_round = excluded.steady_round, rotation = excluded.rotation`,
    [
      textArray(rows.map((row) => row.monitor)),
      textArray(rows.map((row) => JSON.stringify(row.state))),
      rows.map((row) => row.state.verdict),
      timeArray(rows.map((row) => row.lastRoundAtMs)),
      rows.map((row) => row.shard),
      timeArray(rows.map((row) => row.standsUntilMs)),
      rows.map((row) => (row.isSteady ? row.lastRound : null)),
    ],
  );
}

/**
 * The same after a steady round, where that just continues a timeline that is up. Returns those monitors.
 *
 * What every round changes is kept out of `state`, in the last columns: PostgreSQL logs an update only from the
 * first byte that differs.
 */
export async function advanceStates(
  tx: Queryable,
  rows: readonly StateRow[],
): Promise<Set<string>> {
  if (rows.length === 0) return new Set();
  const written = await callFunction<{ result: string }>(
    tx,
    'advance_states',
    advanceArguments(rows),
  );
  return new Set(written.map(({ result }) => result));
}

export const advanceArguments = (rows: readonly StateRow[]): Arguments => ({
  state_monitors: textArray(rows.map((row) => row.monitor)),
  state_shards: plainArray(rows.map((row) => row.shard)),
  state_documents: textArray(
    rows.map(({ state }) => JSON.stringify({ ...state, clock: 0, rotation: 0, pastRounds: [] })),
  ),
  state_rounds: plainArray(rows.map((row) => row.lastRound)),
  state_rotations: plainArray(rows.map((row) => row.state.rotation)),
  state_starts: timeArray(rows.map((row) => uuid7Time(row.lastRound))),
  state_ends: timeArray(rows.map((row) => row.lastRoundAtMs)),
  state_expiries: timeArray(rows.map((row) => row.standsUntilMs)),
  latest_ms: Math.floor(rows.reduce((latest, row) => Math.max(latest, row.lastRoundAtMs), 0)),
});

/** SQL on `monitor_state s`: the engine's state, with what `advanceStates` keeps out of it. */
export const ENGINE_STATE = `(case when s.steady_round is null then s.state else s.state || jsonb_build_object(
  'clock', greatest((s.state ->> 'clock')::float8, ${epochMs('s.last_round_at')}),
  'rotation', s.rotation, 'pastRounds', array[s.steady_round]) end)`;

/** For late votes, which change a region's state and close no round. */
export async function updateRegionStates(
  tx: Queryable,
  states: ReadonlyMap<string, MonitorState>,
): Promise<void> {
  if (states.size === 0) return;
  await tx.query(
    `update monitor_state s set state = s.state || given.fields
       from unnest($1::text[], $2::text[]::jsonb[]) as given (monitor, fields)
      where s.monitor = given.monitor and s.monitor = any ($1)`,
    [
      textArray([...states.keys()]),
      textArray(
        [...states.values()].map(({ regional, reached }) => JSON.stringify({ regional, reached })),
      ),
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
