/** Time partitions, created in advance and dropped whole. */
import type { Database, Queryable } from './database.ts';
import { isLocked } from './faults.ts';
import { ROLLUP_PARTITIONS } from './rollups/index.ts';
import { ROUND_PARTITIONS } from './rounds/index.ts';

/** Kinds of data that expire together. */
export type Holding = 'raw' | 'minute' | 'hour' | 'trafficStep' | 'trafficHour';

interface Partitioned {
  readonly table: string;
  /** The column that it is partitioned by: a time, or a UUIDv7, which starts with one. */
  readonly key: string;
  readonly isUuid?: boolean;
  /** How many a partition spans. */
  readonly days: number;
  readonly holds: Holding;
  /** By when after its end packing has emptied a partition, with a margin, because a rewrite locks it. */
  readonly emptyAfterMs?: number;
}

const TABLES = {
  ...ROUND_PARTITIONS,
  ...ROLLUP_PARTITIONS,
  traffic_step: { key: 'at', days: 1, holds: 'trafficStep' },
  traffic_hour: { key: 'at', days: 30, holds: 'trafficHour' },
} as const;
export type PartitionedTable = keyof typeof TABLES;

const describe = (table: PartitionedTable): Partitioned & { table: PartitionedTable } => ({
  table,
  ...TABLES[table],
});

/** In the order in which they are dropped. */
export const PARTITIONED = (Object.keys(TABLES) as PartitionedTable[]).map(describe);

export const DAY_MS = 86_400_000;

/** Leaves time for a long backup to release its locks, or for a failing job to be noticed. */
const DAYS_AHEAD = 7;

/**
 * Creates missing partitions from yesterday to `DAYS_AHEAD`. Returns how many were deferred because
 * their table is locked, as by a backup. The default partition takes their rows until then.
 */
export async function ensurePartitions(db: Database, nowMs: number): Promise<number> {
  const today = Math.floor(nowMs / DAY_MS);
  return ensurePartitionsBetween(db, today - 1, today + DAYS_AHEAD);
}

/** Days since the epoch, inclusive. */
export async function ensurePartitionsBetween(
  db: Database,
  firstDay: number,
  lastDay: number,
): Promise<number> {
  let waiting = 0;
  for (const partitioned of PARTITIONED) {
    let isBusy = false;
    for (const day of await selectMissing(db, partitioned, firstDay, lastDay)) {
      // Writers queue behind each attempt, so a locked table gets only one.
      isBusy ||= !(await tryPartition(db, partitioned, day));
      if (isBusy) waiting += 1;
    }
  }
  return waiting;
}

/** The first days of the partitions that do not exist. */
async function selectMissing(
  db: Queryable,
  partitioned: Partitioned,
  firstDay: number,
  lastDay: number,
): Promise<number[]> {
  const { days } = partitioned;
  const wanted: number[] = [];
  for (let day = firstDay - (firstDay % days); day <= lastDay; day += days) wanted.push(day);
  const { rows } = await db.query<{ day: number }>(
    `select day from unnest($1::int[], $2::text[]) as wanted (day, name)
      where to_regclass(name) is null order by day`,
    [wanted, wanted.map((day) => partitionName(partitioned, day))],
  );
  return rows.map(({ day }) => day);
}

/** False if the table is locked. */
async function tryPartition(db: Database, partitioned: Partitioned, day: number): Promise<boolean> {
  try {
    await db.transaction((tx) => makePartition(tx, partitioned, day));
    return true;
  } catch (error) {
    if (!isLocked(error)) throw error;
    return false;
  }
}

/**
 * Rows that arrived before their partition existed are in the default partition, and an agent can
 * send one at any time. They must be moved, or PostgreSQL rejects the new partition. Attaching it,
 * rather than creating it in place, keeps the table usable.
 */
async function makePartition(tx: Queryable, partitioned: Partitioned, day: number): Promise<void> {
  const { table, key, days } = partitioned;
  const name = partitionName(partitioned, day);
  const [from, to] = [bound(partitioned, day), bound(partitioned, day + days)];
  await lockPartitions(tx, table);
  // Another process may have got there first.
  if (await isThere(tx, name)) return;
  // The lock blocks inserts between the move and the commit. ATTACH needs this mode, and raising a weaker
  // one would deadlock with a transaction that has read the table and then writes to it.
  await tx.query(
    `create table ${name} (like ${table} including all);
     lock table ${table}_default in access exclusive mode;
     with moved as (
       delete from ${table}_default where ${key} >= '${from}' and ${key} < '${to}' returning *)
     insert into ${name} select * from moved;
     alter table ${table} attach partition ${name} for values from ('${from}') to ('${to}')`,
  );
}

/** First days of the partitions that end before `cutoffDay`, the oldest first. */
export async function selectExpired(
  db: Queryable,
  table: PartitionedTable,
  cutoffDay: number,
): Promise<number[]> {
  const { days } = describe(table);
  const { rows } = await db.query<{ day: number }>(
    `select to_date(right(relname, 8), 'YYYYMMDD') - date '1970-01-01' as day
       from pg_inherits join pg_class on pg_class.oid = inhrelid
      where inhparent = $1::regclass and relname ~ '_[0-9]{8}$' order by day`,
    [table],
  );
  return rows.map(({ day }) => day).filter((day) => day + days <= cutoffDay);
}

/** Since when raw rows and minutes are all there, for that day and the one before, in ms. */
export async function selectWholeSince(db: Queryable): Promise<number> {
  const { rows } = await db.query<{ day: number | null }>(
    `select max(day) as day
       from (select min(to_date(right(relname, 8), 'YYYYMMDD')) - date '1970-01-01' as day
               from pg_inherits join pg_class on pg_class.oid = inhrelid
              where inhparent = any ($1::regclass[]) and relname ~ '_[0-9]{8}$'
              group by inhparent) as oldest`,
    [
      PARTITIONED.flatMap(({ table, holds }) =>
        holds === 'raw' || holds === 'minute' ? table : [],
      ),
    ],
  );
  return ((rows[0]?.day ?? LAST_DAY) + 1) * DAY_MS;
}

const LAST_DAY = 1_000_000;

/** A waiting DROP or ATTACH blocks other queries, so give up early and retry later. */
const LOCK_TIMEOUT_MS = 2_000;

async function limitLockWait(tx: Queryable): Promise<void> {
  await tx.query(`set local lock_timeout = ${LOCK_TIMEOUT_MS}`);
}

/**
 * The first lock of whatever creates or drops a table's partitions, so that the two cannot deadlock.
 * It blocks no query. Fails if it is not available soon: a backup can hold its locks for hours.
 */
export async function lockPartitions(tx: Queryable, table: string): Promise<void> {
  await limitLockWait(tx);
  await tx.query(`lock table only ${table} in share update exclusive mode`);
}

/** Takes an exclusive lock, or fails if it is not available soon. */
export async function lockForDrop(tx: Queryable, table: PartitionedTable): Promise<void> {
  await limitLockWait(tx);
  await tx.query(`lock table ${table} in access exclusive mode`);
}

export async function dropPartition(
  tx: Queryable,
  table: PartitionedTable,
  firstDay: number,
): Promise<void> {
  await tx.query(`drop table if exists ${partitionName(describe(table), firstDay)}`);
}

/** Smaller partitions are not worth locking. */
const SPARSE_BYTES = 16_000_000;

/**
 * Reclaims disk space from nearly empty partitions that end before `cutoffDay`. Partitions in use,
 * for example by a backup, are left for the next run. Returns how many were rewritten.
 */
export async function rewriteSparse(
  db: Database,
  table: PartitionedTable,
  cutoffDay: number,
  sparseBytes = SPARSE_BYTES,
): Promise<number> {
  let rewritten = 0;
  for (const day of await selectExpired(db, table, cutoffDay)) {
    const name = partitionName(describe(table), day);
    if (!(await isSparse(db, name, sparseBytes))) continue;
    try {
      await db.transaction((tx) => rewrite(tx, name));
      rewritten += 1;
    } catch (error) {
      if (!isLocked(error)) throw error;
    }
  }
  return rewritten;
}

/** Scans the rows only if the statistics, which a crash resets, suggest that few remain. */
async function isSparse(db: Queryable, name: string, sparseBytes: number): Promise<boolean> {
  const size = `pg_total_relation_size('${name}')`;
  const { rows } = await db.query<{ sparse: boolean }>(
    `select case when ${size} < $1
                   or pg_stat_get_live_tuples('${name}'::regclass) * 4000 > ${size} then false
                 else (select coalesce(sum(pg_column_size(r)), 0) * 4 < ${size} from ${name} r)
            end as sparse`,
    [sparseBytes],
  );
  return rows[0]?.sparse === true;
}

/** The new file replaces the old one on commit. */
async function rewrite(tx: Queryable, name: string): Promise<void> {
  await limitLockWait(tx);
  await tx.query(`lock table ${name} in access exclusive mode`);
  await tx.query(`create temporary table remaining on commit drop as select * from ${name}`);
  await tx.query(`truncate ${name}`);
  await tx.query(`insert into ${name} select * from remaining`);
}

/** Whether the default partition has rows from before `cutoffDay`. */
export async function isInDefault(
  db: Queryable,
  table: PartitionedTable,
  cutoffDay: number,
): Promise<boolean> {
  const partitioned = describe(table);
  const { rows } = await db.query<{ there: boolean }>(
    `select exists (select from ${table}_default
                     where ${partitioned.key} < '${bound(partitioned, cutoffDay)}') as there`,
  );
  return rows[0]?.there === true;
}

/** Deletes late rows whose partition was already dropped or never existed. */
export async function deleteFromDefault(
  tx: Queryable,
  table: PartitionedTable,
  cutoffDay: number,
): Promise<void> {
  const partitioned = describe(table);
  await tx.query(
    `delete from ${table}_default where ${partitioned.key} < '${bound(partitioned, cutoffDay)}'`,
  );
}

async function isThere(db: Queryable, name: string): Promise<boolean> {
  const { rows } = await db.query<{ there: boolean }>(
    'select to_regclass($1) is not null as there',
    [name],
  );
  return rows[0]?.there === true;
}

/** `round_20260131`: all names and bounds are made from integers, never from input. */
function partitionName({ table }: Partitioned, firstDay: number): string {
  return `${table}_${dateOf(firstDay).replaceAll('-', '')}`;
}

function bound({ isUuid }: Partitioned, day: number): string {
  return isUuid === true ? firstUuidOf(day) : `${dateOf(day)}T00:00:00Z`;
}

const dateOf = (day: number): string => new Date(day * DAY_MS).toISOString().slice(0, 10);

/** The smallest UUID whose first 48 bits are the day's first millisecond. */
export function firstUuidOf(day: number): string {
  const hex = (day * DAY_MS).toString(16).padStart(12, '0');
  return `${hex.slice(0, 8)}-${hex.slice(8)}-0000-0000-000000000000`;
}
