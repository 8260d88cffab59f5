/**
 * SQL that reads `rollup_block` as the rows that it holds. PostgreSQL compresses its arrays.
 *
 * A bucket's parts are all rows, all on a sheet (`minute-sheet.ts`) or all in its block, so a reader adds the forms.
 * Those of a due bucket are not in a block.
 */
import { DAY_MS, HOUR_MS } from '@trustmonitor/protocol';
import { rowsOnSheets } from './minute-sheet.ts';
import { COUNT_COLUMNS, VALUE_COLUMNS, VERDICT_COLUMNS, type RollupTable } from './rollup-rows.ts';

/** The levels of rollups that are packed, each with the bucket that makes a block. */
export const PACKED = {
  minute: { block: 'hour', slot: "interval '1 minute'", width: "interval '1 hour'" },
  hour: { block: 'day', slot: "interval '1 hour'", width: "interval '24 hours'" },
} as const;
export type PackedLevel = keyof typeof PACKED;

/** How long after the end of their bucket parts stay rows. Earlier releases read seven hours of minutes as rows. */
export const IN_ROWS_MS = { minute: 8 * HOUR_MS, hour: 8 * DAY_MS };

/** `unnest` gives nulls for an array that is null. */
const orZero = (columns: readonly string[]): string =>
  columns.map((column) => `coalesce(u.${column}, 0) as ${column}`).join();

/** Most minutes have one answer, and need no series. */
const histogramColumn = (place: number, type: string, element: (i: string) => string): string => `
  case when u.large is not null then translate(u.large ->> ${place}, '[]', '{}')::${type}[]
       when length(u.histogram) = 1 then array[${element('0')}]::${type}[]
       else array(select ${element('i')} from generate_series(0, length(u.histogram) - 1) as i
                   where get_byte(u.histogram, i) > 0)::${type}[] end`;

const UNPACKED = {
  rollup: {
    values: `u.region, ${orZero(COUNT_COLUMNS)}, u.failures,
             ${histogramColumn(0, 'smallint', (i) => `u.first + ${i}`)} as buckets,
             ${histogramColumn(1, 'integer', (i) => `get_byte(u.histogram, ${i})`)} as counts,
             u.measurements`,
    from: `unnest(k.slots, k.regions, k.${COUNT_COLUMNS.join(', k.')}, k.failures, k.first_buckets,
                  k.histograms, k.large_counts, k.measurements)
             as u (slot, region, ${COUNT_COLUMNS.join()}, failures, first, histogram, large, measurements)`,
  },
  verdict: {
    values: orZero(VERDICT_COLUMNS),
    from: `unnest(k.verdict_slots, k.v_${VERDICT_COLUMNS.join(', k.v_')}) as u (slot, ${VALUE_COLUMNS.verdict})`,
  },
};

/** A query for the rows in `blocks`, a table or subquery with the columns of `rollup_block`. */
export const rowsIn = (table: RollupTable, level: PackedLevel, blocks: string): string => `
  select k.monitor, k.at + u.slot * ${PACKED[level].slot} as at, ${UNPACKED[table].values}
    from ${blocks} as k, ${UNPACKED[table].from} where k.level = '${PACKED[level].block}'`;

/** SQL expressions. `monitor` may be `any (…)`, and `to` is exclusive. */
export interface Wanted {
  readonly monitor: string;
  readonly from: string;
  readonly to: string;
}

/** A subquery for the rows of a time that are in blocks or on sheets. */
export function packedRows(table: RollupTable, level: PackedLevel, wanted: Wanted): string {
  const { monitor, from, to } = wanted;
  const overlaps = `k.monitor = ${monitor} and k.at > (${from})::timestamptz - ${PACKED[level].width} and k.at < ${to}`;
  const isWanted = `stored.at >= ${from} and stored.at < ${to}`;
  const inBlocks = `select * from (${rowsIn(table, level, 'rollup_block')} and ${overlaps}) as stored where ${isWanted}`;
  if (level === 'hour') return `(${inBlocks})`;
  const hours = `(select * from rollup_due as k where k.level = 'hour' and ${overlaps})`;
  return `(${inBlocks} union all ${rowsOnSheets(table, hours, isWanted)})`;
}

/** A subquery for all rows of a time, packed or not. */
export function allRows(table: RollupTable, level: PackedLevel, wanted: Wanted): string {
  const { monitor, from, to } = wanted;
  return `(select monitor, at, ${VALUE_COLUMNS[table]} from ${table}_${level} as stored
            where stored.monitor = ${monitor} and stored.at >= ${from} and stored.at < ${to}
           union all ${packedRows(table, level, wanted)})`;
}
