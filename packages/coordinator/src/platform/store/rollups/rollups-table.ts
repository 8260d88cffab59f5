/** Writes hours and days, and packs their parts. Callers have locked the monitors. */
import { DAY_MS, HOUR_MS } from '@trustmonitor/protocol';
import { mapInSlices } from '../../runtime/yield.ts';
import type { Queryable } from '../database.ts';
import type { MonitorBucket } from '../rounds/index.ts';
import { formatLongest } from './longest.ts';
import { readStored } from './read.ts';
import { encodeBlock } from './rollup-block.ts';
import { PARTS, WIDTH_MS, type CoarseLevel, type Rollups } from './rollup-rows.ts';

/** How long after the end of their day hours stay rows. */
export const HOURS_IN_ROWS_MS = 8 * DAY_MS;

/** For `partitions.ts`. Those of minutes stay empty, but say since when retention has kept every minute. */
export const ROLLUP_PARTITIONS = {
  rollup_minute: { key: 'at', days: 1, holds: 'minute', emptyAfterMs: 12 * HOUR_MS },
  verdict_minute: { key: 'at', days: 1, holds: 'minute', emptyAfterMs: 12 * HOUR_MS },
  rollup_hour: { key: 'at', days: 30, holds: 'hour', emptyAfterMs: HOURS_IN_ROWS_MS + DAY_MS },
  verdict_hour: { key: 'at', days: 30, holds: 'hour', emptyAfterMs: HOURS_IN_ROWS_MS + DAY_MS },
} as const;

/** A bucket with its own rows, or with those of its parts. */
export type FilledBucket = MonitorBucket & Rollups;

export async function selectParts(
  db: Queryable,
  level: CoarseLevel,
  buckets: readonly MonitorBucket[],
): Promise<FilledBucket[]> {
  const stretches = buckets.map(({ monitor, at }) => {
    const fromMs = at.getTime();
    return { monitor, at, level: PARTS[level], fromMs, toMs: fromMs + WIDTH_MS[level] };
  });
  const found: FilledBucket[] = [];
  for await (const parts of readStored(db, stretches)) found.push(parts);
  return found;
}

const DELETE_ROWS = {
  hour: `with regions as (delete from rollup_hour where monitor = any ($1) and at >= $3 and at < $4)
         delete from verdict_hour where monitor = any ($2) and at >= $3 and at < $4`,
  day: `with regions as (delete from rollup_day where monitor = any ($1) and at >= $3 and at < $4)
        delete from verdict_day where monitor = any ($2) and at >= $3 and at < $4`,
};

const INSERT_ROWS = {
  hour: `with regions as (insert into rollup_hour select * from json_populate_recordset(null::rollup_hour, $1))
         insert into verdict_hour select * from json_populate_recordset(null::verdict_hour, $2)`,
  day: `with regions as (insert into rollup_day select * from json_populate_recordset(null::rollup_day, $1))
        insert into verdict_day select * from json_populate_recordset(null::verdict_day, $2)`,
};

/** Only where a bucket comes with rows that take their place: its parts may have expired. */
async function deleteRows(
  tx: Queryable,
  level: CoarseLevel,
  buckets: readonly FilledBucket[],
  widthMs: number,
) {
  for (const [atMs, some] of Map.groupBy(buckets, ({ at }) => at.getTime())) {
    const having = (rows: keyof Rollups) =>
      some.flatMap((one) => (one[rows].length > 0 ? one.monitor : []));
    const span = [new Date(atMs), new Date(atMs + widthMs)];
    await tx.query(DELETE_ROWS[level], [having('regions'), having('verdicts'), ...span]);
  }
}

/** Each bucket has its own rows. */
export async function replaceRows(
  tx: Queryable,
  level: CoarseLevel,
  buckets: readonly FilledBucket[],
): Promise<void> {
  await deleteRows(tx, level, buckets, WIDTH_MS[level]);
  const regions = buckets.flatMap(({ monitor, at, regions: rows }) =>
    rows.map((row) => ({
      ...row,
      monitor,
      at,
      total_us: row.totalUs,
      longest: formatLongest(row.longest),
    })),
  );
  const verdicts = buckets.flatMap(({ monitor, at, verdicts: rows }) =>
    rows.map((row) => ({ ...row, monitor, at })),
  );
  await tx.query(INSERT_ROWS[level], [JSON.stringify(regions), JSON.stringify(verdicts)]);
}

/** Deletes what `selectParts` has read, except from sheets. */
export async function deleteParts(
  tx: Queryable,
  level: CoarseLevel,
  buckets: readonly FilledBucket[],
): Promise<void> {
  if (level === 'day') await deleteRows(tx, 'hour', buckets, WIDTH_MS.day);
  for (const [atMs, some] of Map.groupBy(buckets, ({ at }) => at.getTime())) {
    await tx.query('delete from rollup_block where level = $1 and at = $2 and monitor = any ($3)', [
      level,
      new Date(atMs),
      some.map(({ monitor }) => monitor),
    ]);
  }
}

/** Replaces what `selectParts` has read by a block for each bucket. */
export async function packParts(
  tx: Queryable,
  level: CoarseLevel,
  all: readonly FilledBucket[],
): Promise<void> {
  const buckets = all.filter(({ regions, verdicts }) => regions.length + verdicts.length > 0);
  await deleteParts(tx, level, buckets);
  const blocks = await mapInSlices(buckets, ({ monitor, at, ...parts }) =>
    JSON.stringify({
      monitor,
      level,
      at,
      ...encodeBlock(parts, at.getTime(), WIDTH_MS[PARTS[level]]),
    }),
  );
  await tx.query(
    'insert into rollup_block select * from json_populate_recordset(null::rollup_block, $1)',
    [`[${blocks.join()}]`],
  );
}

/** For each monitor the oldest day before `before` that has hours in rows, unless it is due. */
export async function selectOldestInRows(
  db: Queryable,
  monitors: readonly string[],
  before: Date,
): Promise<MonitorBucket[]> {
  const { rows } = await db.query<MonitorBucket>(
    `select monitor, at
       from (select m.id as monitor,
                    date_bin('24 hours', least((select min(at) from rollup_hour where monitor = m.id and at < $2),
                                               (select min(at) from verdict_hour where monitor = m.id and at < $2)), 'epoch') as at
               from unnest($1::text[]) as m (id) offset 0) as b
      where at is not null and not exists (
        select from rollup_due d where d.level = 'day' and d.monitor = b.monitor and d.at = b.at)`,
    [monitors, before],
  );
  return rows;
}

/** Deletes the parts of at most `limit` buckets that start before `beforeMs`. */
export async function deleteRollupBlocks(
  tx: Queryable,
  level: CoarseLevel,
  beforeMs: number,
  limit: number,
): Promise<number> {
  const { rowCount } = await tx.query(
    `delete from rollup_block where ctid = any (array(
       select ctid from rollup_block where level = $1 and at < $2 limit $3))`,
    [level, new Date(beforeMs), limit],
  );
  return rowCount ?? 0;
}
