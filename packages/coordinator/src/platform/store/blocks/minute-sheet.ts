/**
 * The form of an hour's minutes until that hour is rolled up, and they go into its block (`rollup-block.ts`).
 *
 * Monitors that are checked together share a sheet, which has one row for each minute. So a minute costs no row and no
 * index entry of a monitor's own. A monitor's text in that row has these lines, with tabs between the fields:
 *
 *     the number of rounds with each verdict
 *     for each region, the columns of `rollup_minute`
 *
 * The hour's row in `rollup_due` names the sheet. Without that row, nobody reads the monitor's texts.
 */
import { plainArray } from '../arrays.ts';
import { VERDICTS, type MinuteSums, type RollupTable } from './rollup-rows.ts';

export function formatMinute({ verdicts, regions }: MinuteSums): string {
  const lines = regions.map((one) => [
    ...[one.region, one.up, one.down, one.abstain, one.slow, one.totalUs],
    ...[toJson(one.failures), plainArray(one.buckets), plainArray(one.counts)],
    toJson(one.measurements),
  ]);
  const counts = VERDICTS.map((verdict) => verdicts[verdict]);
  return [counts, ...lines].map((fields) => fields.join('\t')).join('\n');
}

const toJson = (value: object | null | undefined): string => (value ? JSON.stringify(value) : '');

const field = (place: number): string => `split_part(line, E'\\t', ${place})`;

const PARSED = {
  rollup: {
    lines: '[2:]',
    values: `${field(1)} as region, ${field(2)}::int as up, ${field(3)}::int as down,
             ${field(4)}::int as abstain, ${field(5)}::int as slow, ${field(6)}::bigint as total_us,
             nullif(${field(7)}, '')::jsonb as failures, ${field(8)}::smallint[] as buckets,
             ${field(9)}::int[] as counts, nullif(${field(10)}, '')::jsonb as measurements`,
  },
  verdict: {
    lines: '[:1]',
    values: [
      ...VERDICTS.map((verdict, i) => `${field(i + 1)}::int as ${verdict}`),
      ...VERDICTS.map((verdict) => `0 as ${verdict}_ms`),
    ].join(),
  },
};

/**
 * A query for the rows of `hours`, a table or subquery with the columns of `rollup_due`. `when` is a condition on the
 * minute's time, `stored.at`.
 */
export const rowsOnSheets = (table: RollupTable, hours: string, when = 'true'): string => `
  select open.monitor, minute.at, ${PARSED[table].values}
    from ${hours} as open, lateral (
      select stored.at, unnest((string_to_array(stored.sums ->> open.monitor, E'\\n'))${PARSED[table].lines}) as line
        from minute_sheet as stored where stored.sheet = open.sheet and ${when}) as minute`;
