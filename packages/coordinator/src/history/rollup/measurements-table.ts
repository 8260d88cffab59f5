/** Rolls up plugin measurements into each region's rollup row. */
import { checkTypesWhere } from '@trustmonitor/protocol';
import type { Queryable } from '../../store/database.ts';
import {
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
const DUE = `due as materialized (
  select d.monitor, d.at from unnest($1::text[], $2::timestamptz[]) as d (monitor, at)
   where (select definition->'check'->>'type' from monitor_revision
           where monitor = d.monitor order by revision desc limit 1) = any($5::text[]))`;

/** Reads the signed results of closed rounds. The rollup rows must already exist. */
export async function rollMinutesByMeasurement(
  tx: Queryable,
  minutes: readonly MonitorBucket[],
): Promise<void> {
  await tx.query(
    `with ${DUE},
     seen as (
       select d.monitor, d.at, s.region, f->>'name' as name, f->>'unit' as unit,
              (f->>'value')::float8 as value
         from due d
         join round r on r.monitor = d.monitor
                     and r.id >= uuid7_floor(d.at) and r.id < uuid7_floor(d.at + interval '1 minute')
                     and r.id >= uuid7_floor($3) and r.id < uuid7_floor($4)
         join result s on s.round = r.id and s.monitor = d.monitor and s.final
                      and s.round >= uuid7_floor($3) and s.round < uuid7_floor($4)
         cross join json_array_elements(s.leaf::json->'measurements') as f),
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
    [...columnsOf(minutes), ...boundsOf(minutes, MINUTE_MS), MEASURING],
  );
}

/** Aggregates a coarse bucket's measurements from its parts. */
export async function rollUpByMeasurement(
  tx: Queryable,
  level: CoarseLevel,
  buckets: readonly MonitorBucket[],
): Promise<void> {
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
    [...columnsOf(buckets), ...boundsOf(buckets, widthMs), MEASURING],
  );
}
