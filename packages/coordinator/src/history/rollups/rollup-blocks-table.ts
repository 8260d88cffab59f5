/** Queries that move minute and hour rollups into and out of `rollup_block`. */
import { rowsOnSheets } from '../../platform/store/blocks/minute-sheet.ts';
import { PACKED, rowsIn, type PackedLevel } from '../../platform/store/blocks/rollup-block.ts';
import {
  COUNT_COLUMNS,
  VALUE_COLUMNS,
  VERDICT_COLUMNS,
  type RollupTable,
} from '../../platform/store/blocks/rollup-rows.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { DueOnSheet } from './queue-table.ts';
import { boundsOf, columnsOf, DUE, LEVELS, type MonitorBucket } from './rollups-table.ts';

/** For each monitor the oldest bucket before `before` whose parts are rows, unless it is due. */
export async function selectOldestInRows(
  db: Queryable,
  level: PackedLevel,
  monitors: readonly string[],
  before: Date,
): Promise<MonitorBucket[]> {
  const oldest = (table: RollupTable): string =>
    `(select at from ${table}_${level} where monitor = m.id and at < $2 order by at limit 1)`;
  const { rows } = await db.query<MonitorBucket>(
    `select monitor, at
       from (select m.id as monitor,
                    date_bin(${PACKED[level].width}, least(${oldest('rollup')}, ${oldest('verdict')}), 'epoch') as at
               from unnest($1::text[]) as m (id) offset 0) as b
      where at is not null and not exists (
        select from rollup_due d where d.level = '${PACKED[level].block}' and d.monitor = b.monitor and d.at = b.at)`,
    [monitors, before],
  );
  return rows;
}

/** All aggregates of a group see its rows in the same order, so the arrays correspond. */
const unlessZero = (column: string): string =>
  `case when bool_or(${column} <> 0) then array_agg(${column}) end`;
const unlessNull = (column: string): string =>
  `case when count(${column}) > 0 then array_agg(${column}) end`;

const FITS_BYTES = '(0 < all (counts) and 256 > all (counts))';
const HISTOGRAM = `
  case when not ${FITS_BYTES} then null
       when cardinality(counts) = 1 then set_byte('0', 0, counts[1])
       else (select string_agg(set_byte('0', 0, coalesce(counts[array_position(buckets, b::smallint)], 0)), '')
               from generate_series(buckets[1]::int, buckets[cardinality(buckets)]::int) as b) end`;

/** A row `p` with its place in its block. */
function placed(level: PackedLevel): string {
  const { slot, width } = PACKED[level];
  const start = `date_bin(${width}, p.at, 'epoch')`;
  return `${start} as start, p.*, (date_part('epoch', p.at - ${start}) / date_part('epoch', ${slot}))::smallint as slot`;
}

/** Ends a `with`: makes blocks of the `placed` rows that `take` returns. */
const insertBlocks = (level: PackedLevel, take: (table: RollupTable) => string): string => `
     regions as (${take('rollup')}),
     verdicts as (${take('verdict')}),
     part as (
       select monitor, start, array_agg(slot) as slots, array_agg(region) as regions,
              ${COUNT_COLUMNS.map((column) => `${unlessZero(column)} as ${column}`).join()},
              ${unlessNull('failures')} as failures, array_agg(buckets[1]) as first_buckets,
              array_agg(${HISTOGRAM}) as histograms, ${unlessNull('large')} as large_counts,
              ${unlessNull('measurements')} as measurements
         from (select *, case when not ${FITS_BYTES} then jsonb_build_array(buckets, counts) end as large
                 from regions order by monitor collate "C", start, region collate "C", slot) as sorted
        group by 1, 2),
     verdict as (
       select monitor, start, array_agg(slot) as verdict_slots,
              ${VERDICT_COLUMNS.map((column) => `${unlessZero(column)} as v_${column}`).join()}
         from (select * from verdicts order by monitor collate "C", start, slot) as sorted group by 1, 2)
     insert into rollup_block (level, monitor, at, slots, regions, ${COUNT_COLUMNS.join()}, failures,
                               first_buckets, histograms, large_counts, measurements,
                               verdict_slots, v_${VERDICT_COLUMNS.join(', v_')})
     select '${PACKED[level].block}', * from part full join verdict using (monitor, start)`;

/** Writes the blocks of those of these hours whose minutes are on a sheet. */
export async function packSheets(tx: Queryable, all: readonly DueOnSheet[]): Promise<void> {
  const hours = all.filter(({ sheet }) => sheet !== null);
  if (hours.length === 0) return;
  const take = (table: RollupTable): string =>
    `select ${placed('minute')} from (${rowsOnSheets(table, 'due')} offset 0) as p`;
  await tx.query(
    `with due as (select * from unnest($1::text[], $2::uuid[]) as d (monitor, sheet)), ${insertBlocks('minute', take)}`,
    [hours.map(({ monitor }) => monitor), hours.map(({ sheet }) => sheet)],
  );
}

/** Replaces the rows of these buckets, which have no block, by one block each. */
export async function packParts(
  tx: Queryable,
  level: PackedLevel,
  buckets: readonly MonitorBucket[],
): Promise<void> {
  const { block, width } = PACKED[level];
  const take = (table: RollupTable): string =>
    `delete from ${table}_${level} p using due d
      where p.monitor = d.monitor and p.at >= d.at and p.at < d.at + ${width} and p.at >= $3 and p.at < $4
     returning ${placed(level)}`;
  // The planner would otherwise read whole partitions for the sake of a hash join.
  await tx.query('set local enable_seqscan = off');
  await tx.query(`with ${DUE}, ${insertBlocks(level, take)}`, [
    ...columnsOf(buckets),
    ...boundsOf(buckets, LEVELS[block].widthMs),
  ]);
}

export interface BlockKey extends MonitorBucket {
  readonly level: 'hour' | 'day';
}

/** The blocks of these monitors whose buckets have become due again. */
export async function selectDueBlocks(
  db: Queryable,
  monitors: readonly string[],
): Promise<BlockKey[]> {
  const { rows } = await db.query<BlockKey>(
    `select d.level, d.monitor, d.at
       from (select level, (select max(at) from rollup_block k where k.level = l.level) as newest
               from unnest(array['hour', 'day']) as l (level) offset 0) as n
       join rollup_due d on d.level = n.level and d.monitor = any ($1::text[]) and d.at <= n.newest
      where (select true from rollup_block k where (k.monitor, k.level, k.at) = (d.monitor, d.level, d.at))`,
    [monitors],
  );
  return rows;
}

const restore = (table: RollupTable, level: PackedLevel): string =>
  `insert into ${table}_${level} (monitor, at, ${VALUE_COLUMNS[table]})
   ${rowsIn(table, level, 'taken')} on conflict do nothing`;

/** Turns those of these blocks that exist into rows again. A row that exists already is newer. */
export async function unpackParts(tx: Queryable, blocks: readonly BlockKey[]): Promise<void> {
  if (blocks.length === 0) return;
  await tx.query(
    `with taken as (
       delete from rollup_block k using unnest($1::text[], $2::timestamptz[], $3::text[]) as d (monitor, at, level)
        where (k.monitor, k.level, k.at) = (d.monitor, d.level, d.at) returning k.*),
     a as (${restore('rollup', 'minute')}),
     b as (${restore('verdict', 'minute')}),
     c as (${restore('rollup', 'hour')})
     ${restore('verdict', 'hour')}`,
    [...columnsOf(blocks), blocks.map(({ level }) => level)],
  );
}

/** Deletes at most `limit` blocks that start before `beforeMs`. */
export async function deleteRollupBlocks(
  tx: Queryable,
  level: PackedLevel,
  beforeMs: number,
  limit: number,
): Promise<number> {
  const { rowCount } = await tx.query(
    `delete from rollup_block where ctid = any (array(
       select ctid from rollup_block where level = $1 and at < $2 limit $3))`,
    [PACKED[level].block, new Date(beforeMs), limit],
  );
  return rowCount ?? 0;
}
