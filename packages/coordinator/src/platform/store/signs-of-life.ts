/**
 * Most rounds change only their monitor's times. Monitors that are due together form a cohort, and a commit appends one
 * row for all its rounds of a cohort instead of updating each monitor (migration 0182).
 *
 * So the times in `monitor_state` may be out of date: read them through `currentState` or `LAST_ROUNDS`. A sign of life
 * lists its rounds, so a monitor without one is never counted as measured, whatever happens to its coordinator.
 *
 * When an upgrade is rolled back, a trigger settles all cohorts in the first lease renewal of 0.6.0. That takes about half a
 * second for 20,000 monitors, and the renewal times out after four. A much larger network needs `select settle_all_cohorts()` first.
 */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import { plainArray, textArray } from './arrays.ts';
import type { Queryable } from './database.ts';
import { isLocked } from './faults.ts';

/** A row of `sign_of_life`. */
export interface SignOfLife {
  readonly cohort: string;
  readonly number: number;
  /** The number of the cohort's last committed sign. */
  readonly follows: number | null;
  readonly hold_ms: number;
  expires_ms: number;
  readonly slots: number[];
  readonly rounds: Uuid7[];
  readonly closed_ms: number[];
  readonly rotations: number[];
  readonly paces: MonitorState['pace'][];
}

export interface Joiner {
  readonly monitor: string;
  /** The steady round that this transaction has written to its state. */
  readonly round: Uuid7;
  readonly cohort: string;
  readonly slot: number;
}

/** Commits wait for the monitors that are being settled, so settling gives way. */
const LOCK_TIMEOUT_MS = 20;

const timeAt = (ms: string): string => `timestamptz 'epoch' + ${ms} * interval '1 millisecond'`;

/** SQL, to be joined laterally: this monitor's row of `monitor_state`, as if each round had updated it. */
export const currentState = (monitor: string): string => `(
  select stored.monitor, stored.verdict,
         case when latest.round is null then stored.state
              else (stored.state - 'pace') || jsonb_strip_nulls(jsonb_build_object('pace', latest.pace)) end as state,
         coalesce(latest.at, stored.last_round_at) as last_round_at,
         coalesce(latest.at, stored.traced_at) as traced_at,
         coalesce(uuid7_time(latest.round) + latest.hold_ms * interval '1 millisecond', stored.stands_until) as stands_until,
         coalesce(latest.round, stored.steady_round) as steady_round,
         coalesce(latest.rotation, stored.rotation) as rotation
    from monitor_state stored
    left join lateral (
      select rounds[place] as round, ${timeAt('closed_ms[place]')} as at, hold_ms,
             rotations[place] as rotation, paces -> (place - 1) as pace
        from sign_of_life, lateral (select array_position(slots, stored.cohort_slot) as place) as found
       -- With "= any (slots)", the planner would expect few rows, and sort them all.
       where stored.steady_round = stored.cohort_round and cohort = stored.cohort and place is not null
       order by number desc limit 1) as latest on latest.round > stored.steady_round
   where stored.monitor = ${monitor} offset 0)`;

/** SQL: the `last_round_at` of all monitors at once, with their `state` as it was last written, and their cohort's `hold_ms`. */
export const LAST_ROUNDS = `(
  select stored.monitor, stored.state, latest.hold_ms,
         greatest(stored.last_round_at, ${timeAt('latest.at_ms')}) as last_round_at
    from monitor_state stored
    left join (select cohort, slot, max(at_ms) as at_ms, max(hold_ms) as hold_ms
                 from (select cohort, hold_ms, unnest(slots) as slot, unnest(closed_ms) as at_ms from sign_of_life) as one
                group by 1, 2) as latest
      on latest.cohort = stored.cohort and latest.slot = stored.cohort_slot
         and stored.steady_round = stored.cohort_round)`;

/** False if none was written: a cohort has ended, or an earlier release is running. Call before states are written. */
export async function appendSignsOfLife(
  tx: Queryable,
  signs: readonly SignOfLife[],
): Promise<boolean> {
  if (signs.length === 0) return true;
  const { rows } = await tx.query<{ is_written: boolean }>(
    'select append_signs_of_life($1) as is_written',
    [JSON.stringify(signs)],
  );
  return rows[0]?.is_written === true;
}

/**
 * Returns the monitors that have joined. Their timelines end with `up`: a change that a wrong clock dated in the future
 * would take effect without a round noticing it.
 */
export async function joinCohorts(tx: Queryable, joiners: readonly Joiner[]): Promise<Set<string>> {
  if (joiners.length === 0) return new Set();
  const { rows } = await tx.query<{ monitor: string }>(
    `update monitor_state s set cohort = joiner.cohort, cohort_slot = joiner.slot, cohort_round = joiner.round
       from unnest($1::text[], $2::uuid[], $3::uuid[], $4::int[]) as joiner (monitor, round, cohort, slot)
      -- A range can only be joined by index. For an equality, the planner reads all states.
      where s.monitor between joiner.monitor and joiner.monitor and s.steady_round between joiner.round and joiner.round
        and (select state = 'up' and ${timeAt('at_ms')} <= s.last_round_at from timeline
              where monitor = joiner.monitor order by at_ms desc limit 1)
     returning s.monitor`,
    [
      textArray(joiners.map(({ monitor }) => monitor)),
      plainArray(joiners.map(({ round }) => round)),
      plainArray(joiners.map(({ cohort }) => cohort)),
      plainArray(joiners.map(({ slot }) => slot)),
    ],
  );
  return new Set(rows.map(({ monitor }) => monitor));
}

export async function selectExpiredCohorts(db: Queryable, nowMs: number): Promise<string[]> {
  const { rows } = await db.query<{ cohort: string }>(
    'select distinct cohort from sign_of_life where expires_ms < $1',
    [Math.floor(nowMs)],
  );
  return rows.map(({ cohort }) => cohort);
}

/** Deletes expired signs without changing what readers see. A cohort that is being written is left for the next call. */
export async function settleCohort(db: Queryable, cohort: string, nowMs: number): Promise<void> {
  try {
    await db.query(
      `select settle_cohort($1, $2) from set_config('lock_timeout', '${LOCK_TIMEOUT_MS}', true)`,
      [cohort, Math.floor(nowMs)],
    );
  } catch (error) {
    if (!isLocked(error)) throw error;
  }
}

/** Ends all cohorts, so that `monitor_state` can be rewritten. Commits wait until the transaction ends. */
export async function settleAllCohorts(tx: Queryable): Promise<void> {
  await tx.query('select settle_all_cohorts()');
}

export async function hasSignsOfLifeAfter(db: Queryable, atMs: number): Promise<boolean> {
  const { rowCount } = await db.query(
    'select from sign_of_life where $1::bigint < any (closed_ms) limit 1',
    [Math.floor(atMs)],
  );
  return rowCount === 1;
}
