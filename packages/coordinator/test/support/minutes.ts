/**
 * For a `from` clause: every minute or hour, whether it is a row, on a sheet or in a block. It decodes them in SQL,
 * and so shares no code with the reader.
 */
import type { Queryable } from '../../src/platform/store/database.ts';
import { packOldestMinuteRows } from '../../src/platform/store/rollups/index.ts';
import type { Sql } from './database.ts';

const VERDICTS = ['up', 'degraded', 'partial', 'down', 'unknown'];
const COLUMNS = [...VERDICTS, ...VERDICTS.map((verdict) => `${verdict}_ms`)];
const BLOCKS = { minute: 'hour', hour: 'day' };
type Level = keyof typeof BLOCKS;

const field = (place: number): string => `split_part(line, E'\\t', ${place})`;
const onSheets = (values: string, lines: string): string => `
  union all select d.monitor, s.at, ${values} from rollup_due d join minute_sheet s using (sheet),
    unnest((string_to_array(s.sums ->> d.monitor, E'\\n'))${lines}) as line`;

const REGIONS_ON_SHEETS = onSheets(
  `${field(1)}, ${field(2)}::int, ${field(3)}::int, ${field(4)}::int, ${field(5)}::int, nullif(${field(7)}, '')::jsonb,
   ${field(6)}::bigint, ${field(8)}::smallint[], ${field(9)}::int[], nullif(${field(10)}, '')::jsonb`,
  '[2:]',
);
const VERDICTS_ON_SHEETS = onSheets(
  `${VERDICTS.map((_, i) => `${field(i + 1)}::int`).join()}, 0, 0, 0, 0, 0`,
  '[:1]',
);

const histogram = (place: number, type: string, element: string): string => `
  case when u.large is not null then translate(u.large ->> ${place}, '[]', '{}')::${type}[]
       else array(select ${element} from generate_series(0, length(u.histogram) - 1) as i
                   where get_byte(u.histogram, i) > 0)::${type}[] end`;

export const everyRegionRow = (level: Level): string => `(
  select monitor, at, region, up, down, abstain, slow, failures, total_us, buckets, counts, measurements from rollup_${level}
  union all
  select k.monitor, k.at + u.slot * interval '1 ${level}', u.region, coalesce(u.up, 0), coalesce(u.down, 0),
         coalesce(u.abstain, 0), coalesce(u.slow, 0), u.failures, coalesce(u.total_us, 0),
         ${histogram(0, 'smallint', 'u.first + i')}, ${histogram(1, 'integer', 'get_byte(u.histogram, i)')}, u.measurements
    from rollup_block k, unnest(slots, regions, up, down, abstain, slow, total_us, failures, first_buckets, histograms,
                                large_counts, measurements)
           as u (slot, region, up, down, abstain, slow, total_us, failures, first, histogram, large, measurements)
   where k.level = '${BLOCKS[level]}' ${level === 'minute' ? REGIONS_ON_SHEETS : ''}) as stored`;

export const everyVerdictRow = (level: Level): string => `(
  select * from verdict_${level}
  union all
  select k.monitor, k.at + u.slot * interval '1 ${level}', ${COLUMNS.map((one) => `coalesce(u.${one}, 0)`).join()}
    from rollup_block k, unnest(verdict_slots, v_${COLUMNS.join(', v_')}) as u (slot, ${COLUMNS.join()})
   where k.level = '${BLOCKS[level]}' ${level === 'minute' ? VERDICTS_ON_SHEETS : ''}) as stored`;

export const REGION_MINUTES = everyRegionRow('minute');
export const VERDICT_MINUTES = everyVerdictRow('minute');

/** SQL invents minutes most easily as rows. Readers find them after this. */
export async function packMinutes(store: Queryable | Sql): Promise<void> {
  const ask = (sql: Sql) => (text: string, values?: readonly unknown[]) =>
    sql.rows(text, values).then((rows) => ({ rows, rowCount: rows.length }));
  const db = 'rows' in store ? ({ query: ask(store) } as Queryable) : store;
  const { rows } = await db.query<{ monitor: string }>(
    'select monitor from rollup_minute union select monitor from verdict_minute',
  );
  const monitors = rows.map(({ monitor }) => monitor);
  while (await packOldestMinuteRows(db, monitors));
}
