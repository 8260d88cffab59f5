/** Reading rollups: a bucket that is due is read from its parts. */
import type { Histogram } from '@trustmonitor/alerting';
import type { Verdict } from '@trustmonitor/protocol';
import type { Queryable } from '../../store/database.ts';
import { unpackHistogram } from './packed-histogram.ts';
import { VERDICT_COLUMNS } from './rollups-table.ts';

export type Level = 'minute' | 'hour' | 'day';

/** The values of one measurement in a bucket. */
export interface StoredFigure {
  readonly unit: string;
  readonly n: number;
  readonly sum: number;
  readonly min: number;
  readonly max: number;
}

/** A rollup row. For a due hour or day, this is one of its parts. */
export interface RegionRow {
  readonly atMs: number;
  readonly region: string;
  readonly up: number;
  readonly down: number;
  readonly abstain: number;
  readonly slow: number;
  readonly failures: Readonly<Record<string, number>> | null;
  /** Total latency of the `up` results. */
  readonly totalUs: number;
  readonly buckets: readonly number[];
  readonly counts: readonly number[];
  /** By name; null where no plugin reported any. */
  readonly measurements?: Readonly<Record<string, StoredFigure>> | null;
}

export type VerdictRow = { readonly atMs: number } & Readonly<Record<Verdict, number>> &
  Readonly<Record<`${Verdict}_ms`, number>>;

/** Time ranges to read from one level, excluding the buckets in `except`. */
export interface Stretches {
  readonly level: Level;
  readonly monitor: string;
  readonly stretches: readonly { readonly fromMs: number; readonly toMs: number }[];
  readonly except: readonly Date[];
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

/** The monitor's outdated hour and day buckets that start in the range. */
export async function selectDue(
  db: Queryable,
  monitor: string,
  fromMs: number,
  toMs: number,
): Promise<{ level: 'hour' | 'day'; at: Date }[]> {
  const { rows } = await db.query<{ level: 'hour' | 'day'; at: Date }>(
    `select level, at from rollup_due
      where level in ('hour', 'day') and monitor = $1 and at >= $2 and at < $3 order by at`,
    [monitor, new Date(fromMs), new Date(toMs)],
  );
  return rows;
}

export interface HistoryRows {
  readonly regions: readonly RegionRow[];
  readonly verdicts: readonly VerdictRow[];
}

/**
 * All rows as one JSON array of arrays, time first: the driver's parsers, and `to_json` in the
 * server, cost more than finding the rows. A test checks the query plan.
 */
const rowsSql = (table: string, columns: string): string =>
  `select string_agg('[' || concat_ws(',', date_part('epoch', p.at)::int8 * 1000, ${columns}) || ']', ',')
     from unnest($2::timestamptz[], $3::timestamptz[]) as s (lo, hi)
     join ${table} p on p.monitor = $1 and p.at >= s.lo and p.at < s.hi
    where p.at >= $4 and p.at < $5 and p.at <> all ($6::timestamptz[])`;

const ARRAYS = `concat('{"buckets":[', array_to_string(buckets, ','),
                       '],"counts":[', array_to_string(counts, ','), ']}')`;
const PACKED = `coalesce('"' || encode(histogram, 'hex') || '"', ${ARRAYS})`;

export const regionRowsSql = (level: Level): string =>
  rowsSql(
    `rollup_${level}`,
    `to_json(region), up, down, abstain, slow, coalesce(failures, 'null'), total_us,
     ${level === 'day' ? PACKED : ARRAYS}, coalesce(measurements, 'null')`,
  );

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

export const verdictRowsSql = (level: Level): string =>
  rowsSql(`verdict_${level}`, VERDICT_COLUMNS.join());

function verdictRowOf(values: unknown[]): VerdictRow {
  const row: Record<string, unknown> = { atMs: values[0] };
  VERDICT_COLUMNS.forEach((column, i) => (row[column] = values[i + 1]));
  return row as VerdictRow;
}

export async function selectRows(db: Queryable, from: Stretches): Promise<HistoryRows> {
  if (from.stretches.length === 0) return { regions: [], verdicts: [] };
  const { rows } = await db.query<Record<keyof HistoryRows, string | null>>(
    `select (${regionRowsSql(from.level)}) as regions, (${verdictRowsSql(from.level)}) as verdicts`,
    stretchValues(from),
  );
  const parse = (name: keyof HistoryRows) =>
    JSON.parse(`[${rows[0]?.[name] ?? ''}]`) as unknown[][];
  return {
    regions: parse('regions').map(regionRowOf),
    verdicts: parse('verdicts').map(verdictRowOf),
  };
}

/** The outer bounds are passed separately, so that partitions are pruned before execution. */
export function stretchValues({ monitor, stretches, except }: Omit<Stretches, 'level'>): unknown[] {
  const starts = stretches.map(({ fromMs }) => fromMs);
  const ends = stretches.map(({ toMs }) => toMs);
  return [
    monitor,
    starts.map((at) => new Date(at)),
    ends.map((at) => new Date(at)),
    new Date(Math.min(...starts)),
    new Date(Math.max(...ends)),
    except,
  ];
}
