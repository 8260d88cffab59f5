/**
 * All advisory locks. Each is held until its transaction ends.
 *
 * Never change or reuse a number: during a rolling upgrade, coordinators of both releases
 * synchronise on it.
 *
 * Lock order: telling, channel, owner, dependencies, monitors, monitor, stopping, window; or quarantine,
 * trust; or warnings; and events last. Locks of the same kind are taken in id order.
 */
import type { Queryable } from './database.ts';

/** Global locks. */
const LOCKS = {
  migrations: 7_070_001,
  /** Shared by rollups and packing. Exclusive for retention, and for the rollups of earlier releases. */
  history: 7_070_003,
  /** One coordinator at a time sums timelines. Never combined with another lock. */
  timelineTotals: 7_070_151,
  /** The log's tiles are packed in order. */
  tiles: 7_070_117,
  /** Guards the set of channels, references to them, alert routing, teams and clients. */
  telling: 7_070_025,
  /** Concurrent edits of dependencies could create a cycle. */
  dependencies: 7_070_018,
  /** Shared when writing a monitor; exclusive when writing too many to lock individually. */
  monitors: 7_070_041,
  /** Shared by a commit that changes incidents; exclusive at the end of a write that stops monitors. */
  stopping: 7_070_172,
  trust: 7_070_011,
  /** Concurrent additions could quarantine too many regions. */
  quarantine: 7_070_014,
  /** Monitors of different coordinators can share a warning. */
  warnings: 7_070_059,
  /** Serialises writing sources. After `telling`, before their rows. */
  sources: 7_070_145,
  /** Makes event rows visible in sequence order. Taken by the function `insert_events`. */
  events: 7_070_004,
} as const;

/**
 * Write locks per id, including ids that do not exist yet. The second key is the id's hash;
 * PostgreSQL keeps two-key locks separate from single-key locks.
 */
const LOCKS_BY_ID = {
  channel: 7_070_003,
  /** Serialises applying monitors under one owner name. */
  owner: 7_070_012,
  monitor: 7_070_002,
  /** Serialises changing, announcing and ending a maintenance window. */
  window: 7_070_019,
  statusPage: 7_070_024,
  sla: 7_070_293,
  /** Two replicas that ban the same caller create a single ban. */
  ban: 7_070_027,
  /** Serialises a user's sign-ins. Never combined with another lock. */
  person: 7_070_031,
  /** By a number that many monitors share, after `history` (`history/rollups/share-table.ts`). */
  monitorHistory: 7_070_117,
  /** By a row of `change_counter`. Only its trigger tries this lock, and never waits for it. */
  changeCounter: 7_070_178,
} as const;

export async function lock(tx: Queryable, name: keyof typeof LOCKS): Promise<void> {
  await tx.query('select pg_advisory_xact_lock($1)', [LOCKS[name]]);
}

/** An exclusive `lock` waits for all holders of the shared lock. */
export async function shareLock(tx: Queryable, name: keyof typeof LOCKS): Promise<void> {
  await tx.query('select pg_advisory_xact_lock_shared($1)', [LOCKS[name]]);
}

/** False if another transaction holds the lock. */
export async function tryLock(tx: Queryable, name: keyof typeof LOCKS): Promise<boolean> {
  const { rows } = await tx.query<{ mine: boolean }>(
    'select pg_try_advisory_xact_lock($1) as mine',
    [LOCKS[name]],
  );
  return rows[0]?.mine === true;
}

/** False if another transaction holds the exclusive lock, or waits for it. */
export async function tryShareLock(tx: Queryable, name: keyof typeof LOCKS): Promise<boolean> {
  const { rows } = await tx.query<{ mine: boolean }>(
    'select pg_try_advisory_xact_lock_shared($1) as mine',
    [LOCKS[name]],
  );
  return rows[0]?.mine === true;
}

export async function lockByNumbers(
  tx: Queryable,
  kind: keyof typeof LOCKS_BY_ID,
  numbers: readonly number[],
): Promise<void> {
  await tx.query('select count(pg_advisory_xact_lock($1, n)) from unnest($2::int[]) as n', [
    LOCKS_BY_ID[kind],
    numbers.toSorted((a, b) => a - b),
  ]);
}

export async function lockById(
  tx: Queryable,
  kind: keyof typeof LOCKS_BY_ID,
  id: string,
): Promise<void> {
  await tx.query('select pg_advisory_xact_lock($1, hashtext($2))', [LOCKS_BY_ID[kind], id]);
}
