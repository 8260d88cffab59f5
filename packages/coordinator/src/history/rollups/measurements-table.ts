/** Rolls up plugin measurements into each region's rollup row. */
import { checkTypesWhere } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import {
  DUE,
  LEVELS,
  MINUTE_MS,
  boundsOf,
  columnsOf,
  partsOf,
  type CoarseLevel,
  type MonitorBucket,
} from './rollups-table.ts';

const MEASURING = checkTypesWhere(({ hasMeasurements }) => hasMeasurements === true);

/** Few monitors have measurements, and parsing the others' results would take most of the time. */
async function withMeasurements(
  tx: Queryable,
  buckets: readonly MonitorBucket[],
): Promise<MonitorBucket[]> {
  const { rows } = await tx.query<MonitorBucket>(
    `with ${DUE}
     select monitor, at from due d
      where (select definition->'check'->>'type' from monitor_revision
              where monitor = d.monitor order by revision desc limit 1) = any($3::text[])`,
    [...columnsOf(buckets), MEASURING],
  );
  return rows;
}

/**
 * Reads the signed results of closed rounds, by index lookups as `rollMinutesByRegion` does. The rollup rows must
 * already exist.
 */
export async function rollMinutesByMeasurement(
  tx: Queryable,
  all: readonly MonitorBucket[],
): Promise<void> {
  const minutes = await withMeasurements(tx, all);
  if (minutes.length === 0) return;
  await tx.query(
    `with ${DUE},
     seen as (
       select d.monitor, d.at, s.region, f->>'name' as name, f->>'unit' as unit,
              (f->>'value')::float8 as value
         from due d,
         lateral (select id from round where monitor = d.monitor and id >= uuid7_floor(d.at)
                     and id < uuid7_floor(d.at + interval '1 minute') offset 0) as r,
         lateral (select monitor, region, leaf from result where round = r.id and final
                     and round >= uuid7_floor($3) and round < uuid7_floor($4) offset 0) as s,
         json_array_elements(s.leaf::json->'measurements') as f
        where s.monitor = d.monitor),
     figure as (
       select monitor, at, region, name, jsonb_build_object('unit', max(unit), 'n', count(*),
                'sum', sum(value), 'min', min(value), 'max', max(value)) as stored
         from seen group by 1, 2, 3, 4),
     whole as (
       select monitor, at, region, jsonb_object_agg(name, stored) as measurements
         from figure group by 1, 2, 3)
     update rollup_minute p set measurements = w.measurements
       from whole w where p.monitor = w.monitor and p.at = w.at and p.region = w.region
        and p.at >= $3 and p.at < $4`,
    [...columnsOf(minutes), ...boundsOf(minutes, MINUTE_MS)],
  );
}

/** Aggregates a coarse bucket's measurements from its parts. */
export async function rollUpByMeasurement(
  tx: Queryable,
  level: CoarseLevel,
  all: readonly MonitorBucket[],
): Promise<void> {
  const buckets = await withMeasurements(tx, all);
  if (buckets.length === 0) return;
  const { widthMs } = LEVELS[level];
  await tx.query(
    `with ${DUE},
     figure as (
       select d.monitor, d.at, p.region, f.key as name,
              jsonb_build_object('unit', max(f.value->>'unit'),
                'n', sum((f.value->>'n')::int8), 'sum', sum((f.value->>'sum')::float8),
                'min', min((f.value->>'min')::float8), 'max', max((f.value->>'max')::float8)) as stored
         from due d, ${partsOf('rollup', level)}, jsonb_each(p.measurements) as f
        group by 1, 2, 3, 4),
     whole as (
       select monitor, at, region, jsonb_object_agg(name, stored) as measurements
         from figure group by 1, 2, 3)
     update rollup_${level} p set measurements = w.measurements
       from whole w where p.monitor = w.monitor and p.at = w.at and p.region = w.region
        and p.at >= $3 and p.at < $4`,
    [...columnsOf(buckets), ...boundsOf(buckets, widthMs)],
  );
}
