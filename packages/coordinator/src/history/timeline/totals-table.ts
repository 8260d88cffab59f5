/** Totals of timelines, and the edits that they do not have yet. */
import type { Span } from '@trustmonitor/evidence';
import { DAY_MS } from '@trustmonitor/protocol';
import { textArray } from '../../platform/store/arrays.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { OPEN_SPANS, type OpenSpan } from '../../platform/store/timeline.ts';
import { VERDICTS } from './tally.ts';

const TIMES = VERDICTS.map((verdict) => `${verdict}_ms`).join(', ');

/** The times are in the order of `VERDICTS`. */
export type Total = readonly [fromMs: number, toMs: number, ...timesMs: number[]];

export interface Outline extends OpenSpan {
  /** Those that lie within the period, are up to date, and end before the open span. In order of time. */
  readonly totals: readonly Total[] | null;
  /** When it was first measured; null if never. */
  readonly firstMs: number | null;
}

/**
 * One statement, so that the totals, their edits and the open span are of one moment.
 * The order names its table: a bare `at_ms` would mean the computed column, which no index sorts.
 */
export async function selectOutlines(
  db: Queryable,
  monitors: readonly string[],
  { fromMs, toMs }: Span,
  nowMs: number,
): Promise<Outline[]> {
  const { rows } = await db.query<Outline>(
    `select *, (select at_ms::float8
                  from timeline where monitor = o.monitor and state not in ('unknown', 'paused', 'unwatched')
                 order by timeline.at_ms limit 1) as "firstMs"
       from (${OPEN_SPANS}) as o, lateral (
       select json_agg(array[from_ms, to_ms, ${TIMES}] order by to_ms) as totals from timeline_total
        where monitor = o.monitor and from_ms >= $3::bigint and to_ms > $3::bigint
          and to_ms <= least($4::bigint, o."atMs"::bigint,
                             (select min(at_ms) from timeline_edit where monitor = o.monitor))) as summed`,
    [textArray(monitors), Math.floor(nowMs), Math.ceil(fromMs), Math.floor(toMs)],
  );
  return rows;
}

export async function selectEditedMonitors(db: Queryable, beforeMs: number): Promise<string[]> {
  const { rows } = await db.query<{ monitor: string }>(
    'select distinct monitor from timeline_edit where at_ms < $1',
    [beforeMs],
  );
  return rows.map(({ monitor }) => monitor);
}

/** Deletes the edits before that time, and the totals that they have outdated. */
export async function deleteOutdated(
  tx: Queryable,
  monitor: string,
  beforeMs: number,
): Promise<void> {
  await tx.query(
    `with taken as (delete from timeline_edit where monitor = $1 and at_ms < $2 returning at_ms)
     delete from timeline_total where monitor = $1 and to_ms > (select min(at_ms) from taken)`,
    [monitor, beforeMs],
  );
}

/** Zero without totals. */
export async function selectSummedUntilMs(db: Queryable, monitor: string): Promise<number> {
  const { rows } = await db.query<{ toMs: number | null }>(
    'select max(to_ms)::float8 as "toMs" from timeline_total where monitor = $1',
    [monitor],
  );
  return rows[0]?.toMs ?? 0;
}

export interface DayCount {
  readonly dayMs: number;
  readonly changes: number;
}

/** The days that have changes, in order. */
export async function countChangesByDay(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<DayCount[]> {
  const { rows } = await db.query<DayCount>(
    `select (day * ${DAY_MS})::float8 as "dayMs", changes
       from (select at_ms / ${DAY_MS} as day, count(*)::int as changes from timeline
              where monitor = $1 and at_ms >= $2 and at_ms < $3 group by 1) as days
      order by day`,
    [monitor, fromMs, toMs],
  );
  return rows;
}

export async function insertTotals(
  tx: Queryable,
  monitor: string,
  totals: readonly Total[],
): Promise<void> {
  if (totals.length === 0) return;
  await tx.query(
    `insert into timeline_total (monitor, from_ms, to_ms, ${TIMES})
     select $1, ${Array.from({ length: 2 + VERDICTS.length }, (_, i) => `(total ->> ${i})::bigint`).join(', ')}
       from json_array_elements($2) as total`,
    [monitor, JSON.stringify(totals)],
  );
}
