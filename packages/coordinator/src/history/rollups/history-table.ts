/** Reading rollups: a bucket that is due is read from its parts. */
import type { Histogram } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { packedRows } from '../../platform/store/blocks/rollup-block.ts';
import {
  VERDICTS,
  type RegionRow,
  type RollupTable,
  type VerdictRow,
} from '../../platform/store/blocks/rollup-rows.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import { unpackHistogram } from './packed-histogram.ts';

export type Level = 'minute' | 'hour' | 'day';

/** The periods to read from one level, in order. */
export interface Source {
  readonly level: Level;
  readonly spans: readonly Span[];
}

/** The monitor fields needed to read its history. */
export interface HistorySubject {
  readonly definition: { readonly id: string; readonly intervalMs: number };
  readonly createdAt: Date;
}

export async function selectHistorySubject(
  db: Queryable,
  id: string,
): Promise<HistorySubject | null> {
  const { rows } = await db.query<HistorySubject>(
    `select created_at as "createdAt",
            (select definition from monitor_revision where monitor = m.id and revision = m.revision)
       from monitor m where id = $1 and deleted_at is null`,
    [id],
  );
  return rows[0] ?? null;
}

export interface DueBucket {
  readonly level: Level;
  readonly atMs: number;
}

/** The monitor's outdated hours and days that start in the span, oldest first. */
export async function selectDue(db: Queryable, monitor: string, span: Span): Promise<DueBucket[]> {
  const { rows } = await db.query<DueBucket>(
    `select level, ${epochMs('at')} as "atMs" from rollup_due
      where level in ('hour', 'day') and monitor = $1 and at >= $2 and at < $3 order by at`,
    [monitor, new Date(span.fromMs), new Date(span.toMs)],
  );
  return rows;
}

export interface HistoryRows {
  readonly regions: readonly RegionRow[];
  readonly verdicts: readonly VerdictRow[];
}

export async function selectRows(
  db: Queryable,
  monitor: string,
  sources: readonly Source[],
): Promise<HistoryRows> {
  const wanted = sources.filter(({ spans }) => spans.length > 0);
  if (wanted.length === 0) return { regions: [], verdicts: [] };
  const { rows } = await db.query<Record<keyof HistoryRows, string>>(
    ...rowsStatement(monitor, wanted),
  );
  const parse = (text = '') => JSON.parse(`[${text}]`) as unknown[][];
  return {
    regions: parse(rows[0]?.regions).map(regionRowOf),
    verdicts: parse(rows[0]?.verdicts).map(verdictRowOf),
  };
}

const ARRAYS = `concat('{"buckets":[', array_to_string(buckets, ','),
                       '],"counts":[', array_to_string(counts, ','), ']}')`;
const PACKED = `coalesce('"' || encode(histogram, 'hex') || '"', ${ARRAYS})`;

const regionColumns = (level: Level): string =>
  `to_json(region), up, down, abstain, slow, coalesce(failures::text, 'null'), total_us,
   ${level === 'day' ? PACKED : ARRAYS}, coalesce(measurements::text, 'null')`;

/**
 * Returns each row as a JSON array, time first: the driver's parsers, and `to_json` in the server, cost
 * more than finding the rows. Each span is a condition, so that the planner prunes partitions; a test
 * checks the plan.
 */
export function rowsStatement(monitor: string, sources: readonly Source[]): [string, unknown[]] {
  const values: unknown[] = [monitor];
  const time = (ms: number): string => `$${values.push(new Date(ms))}`;
  const filters = sources.map(({ level, spans }) => {
    const times = spans.map(({ fromMs, toMs }) => ({ from: time(fromMs), to: time(toMs) }));
    const within = times.map(({ from, to }) => `at >= ${from} and at < ${to}`).join(' or ');
    const whole = { monitor: '$1', from: times[0]?.from ?? '', to: times.at(-1)?.to ?? '' };
    return { level, whole, filter: `monitor = $1 and (${within})` };
  });
  const rowsOf = (table: RollupTable, columns: (level: Level) => string): string => {
    const levels = filters.flatMap(({ level, whole, filter }) =>
      [`${table}_${level}`, ...(level === 'day' ? [] : [packedRows(table, level, whole)])].map(
        (rows) =>
          `(select '[' || string_agg(concat_ws(',', date_part('epoch', at)::int8 * 1000,
                                               ${columns(level)}), '],[') || ']'
              from ${rows} as r where ${filter})`,
      ),
    );
    return `concat_ws(',', ${levels.join()})`;
  };
  const verdicts = rowsOf('verdict', () => VERDICTS.join());
  return [`select ${rowsOf('rollup', regionColumns)} as regions, ${verdicts} as verdicts`, values];
}

function regionRowOf(values: unknown[]): RegionRow {
  const [atMs, region, up, down, abstain, slow, failures, totalUs, stored, measurements] = values;
  const { buckets, counts } =
    typeof stored === 'string'
      ? unpackHistogram(Buffer.from(stored, 'hex'))
      : (stored as Histogram);
  return {
    atMs,
    region,
    up,
    down,
    abstain,
    slow,
    failures,
    totalUs,
    buckets,
    counts,
    measurements,
  } as RegionRow;
}

function verdictRowOf(values: unknown[]): VerdictRow {
  const row: Record<string, unknown> = { atMs: values[0] };
  VERDICTS.forEach((column, i) => (row[column] = values[i + 1]));
  return row as VerdictRow;
}
