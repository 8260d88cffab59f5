/**
 * Most rounds change only their monitor's times. Monitors that are due together form a cohort, and a commit appends one
 * row for all its rounds of a cohort instead of updating each monitor.
 *
 * So the times in `monitor_state` may be out of date: read them through `current_state()` or `LAST_ROUNDS`. A sign of life
 * lists its rounds, so a monitor without one is never counted as measured, whatever happens to its coordinator.
 */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import { plainArray, textArray } from './arrays.ts';
import type { Queryable } from './database.ts';
import { isLocked } from './faults.ts';
import { checkByFunction, filterByFunction } from './functions.ts';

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

/** False if none was written, because a cohort has ended. Call before states are written. */
export async function appendSignsOfLife(
  tx: Queryable,
  signs: readonly SignOfLife[],
): Promise<boolean> {
  if (signs.length === 0) return true;
  return checkByFunction(tx, 'append_signs_of_life', { signs_of_life: JSON.stringify(signs) });
}

/**
 * Returns the monitors that have joined. Their timelines end with `up`: a change that a wrong clock dated in the future
 * would take effect without a round noticing it.
 */
export function joinCohorts(tx: Queryable, joiners: readonly Joiner[]): Promise<Set<string>> {
  const monitors = joiners.map(({ monitor }) => monitor);
  const values = {
    monitors: textArray(monitors),
    rounds: plainArray(joiners.map(({ round }) => round)),
    cohorts: plainArray(joiners.map(({ cohort }) => cohort)),
    slots: plainArray(joiners.map(({ slot }) => slot)),
  };
  return filterByFunction(tx, 'join_cohorts', values, monitors);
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
