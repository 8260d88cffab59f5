/** Rolls up plugin measurements into each region's rollup row. */
import { checkTypesWhere } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import {
  DUE,
  LEVELS,
  boundsOf,
  columnsOf,
  partsOf,
  type CoarseLevel,
  type MonitorBucket,
} from './rollups-table.ts';

const MEASURING = checkTypesWhere(({ hasMeasurements }) => hasMeasurements === true);

/** Few monitors have measurements, and the others' parts need not be read again. */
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
