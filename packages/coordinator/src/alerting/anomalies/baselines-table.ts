/** Queries for the rollup latencies that baselines are built from. */
import { outsideOf } from '@trustmonitor/evidence';
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { readStored, type RegionRow, type Stretch } from '../../platform/store/rollups/index.ts';

/** A monitor's rows in which a region was up, in time order. */
export type LatenciesOf = (monitor: string) => RegionRow[];

async function selectLatencies(db: Queryable, stretches: readonly Stretch[]): Promise<LatenciesOf> {
  const found = new Map<string, RegionRow[]>();
  for await (const { monitor, regions } of readStored(db, stretches, 'regions')) {
    const rows = regions
      .filter(({ up }) => up > 0)
      .toSorted((a, b) => a.atMs - b.atMs || (a.region < b.region ? -1 : 1));
    found.getOrInsert(monitor, []).push(...rows);
  }
  return (monitor) => found.get(monitor) ?? [];
}

/** When each monitor's current check was defined. Older data belongs to a different check. */
export async function selectCheckedSince(
  db: Queryable,
  monitors: readonly string[],
): Promise<Map<string, number>> {
  const { rows } = await db.query<{ id: string; since: Date }>(
    `select m.id, (select min(created_at) from monitor_revision
                    where monitor = m.id and revision > coalesce(
                      (select max(o.revision) from monitor_revision o
                        where o.monitor = m.id and o.check_digest <> now.check_digest), 0)) as since
       from unnest($1::text[]) as m (id), lateral (
         select check_digest from monitor_revision where monitor = m.id
          order by revision desc limit 1) as now`,
    [monitors],
  );
  return new Map(rows.map(({ id, since }) => [id, since.getTime()]));
}

/** Minutes, from each monitor's start time. */
export function selectMinuteLatencies(
  db: Queryable,
  since: ReadonlyMap<string, number>,
  toMs: number,
): Promise<LatenciesOf> {
  return selectLatencies(
    db,
    [...since].map(([monitor, fromMs]) => ({ monitor, level: 'minute', fromMs, toMs })),
  );
}

/** The given hours, from each monitor's start time. */
export function selectHourLatencies(
  db: Queryable,
  since: ReadonlyMap<string, number>,
  hours: readonly Date[],
): Promise<LatenciesOf> {
  const spans = hours.map((at) => ({ fromMs: at.getTime(), toMs: at.getTime() + HOUR_MS }));
  const others = outsideOf({ fromMs: 0, toMs: Infinity }, spans);
  const stretches = [...since].flatMap(([monitor, fromMs]) =>
    outsideOf({ fromMs, toMs: Infinity }, others).map((span): Stretch => ({
      monitor,
      level: 'hour',
      ...span,
    })),
  );
  return selectLatencies(db, stretches);
}
