/** Reads the spans in which regions differ from the verdict. */
import type { Span } from '@trustmonitor/evidence';
import type { Verdict } from '@trustmonitor/protocol';
import { textArray } from '../../platform/store/arrays.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { RegionMarks } from '../../platform/store/timeline.ts';
import type { MonitorSpan } from './timeline-table.ts';

/** SQL on `timeline t`: a marked span of this monitor that reaches into the time from $2 to $3. */
const isMarked = (monitor: string): string => `
  t.monitor = ${monitor} and t.regions is not null and t.state in ('up', 'degraded', 'partial', 'down')
  and t.at_ms < $3::bigint
  and t.at_ms >= coalesce((select max(at_ms) from timeline where monitor = ${monitor} and at_ms <= $2::bigint), 0)`;

export async function selectMarkedMonitors(
  db: Queryable,
  among: readonly string[],
  { fromMs, toMs }: Span,
): Promise<string[]> {
  if (among.length === 0) return [];
  const { rows } = await db.query<{ id: string }>(
    `select id from unnest($1::text[]) as m (id),
            lateral (select from timeline t where ${isMarked('m.id')} limit 1) as marked`,
    [textArray(among), Math.floor(fromMs), Math.ceil(toMs)],
  );
  return rows.map(({ id }) => id);
}

export interface MarkedSpan extends Span {
  readonly verdict: Verdict;
  readonly regions: RegionMarks;
}

/** The first ones, in order of time. They may exceed the range; the last change lasts until its end. */
export async function selectMarkedSpans(
  db: Queryable,
  { monitor, fromMs, toMs }: MonitorSpan,
  limit: number,
): Promise<MarkedSpan[]> {
  const { rows } = await db.query<MarkedSpan>(
    `select t.at_ms::float8 as "fromMs", t.state as verdict, t.regions,
            coalesce((select min(at_ms) from timeline where monitor = $1 and at_ms > t.at_ms), $3::bigint)::float8 as "toMs"
       from timeline t where ${isMarked('$1')} order by t.at_ms limit $4`,
    [monitor, Math.floor(fromMs), Math.ceil(toMs), limit],
  );
  return rows;
}
