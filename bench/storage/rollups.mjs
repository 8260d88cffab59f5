// What rollups take on disk, as rows and packed.
import { convertMinutes } from '../../packages/coordinator/src/history/rollups/convert-minutes.ts';
import { packRollups } from '../../packages/coordinator/src/history/rollups/pack-rollups.ts';
import { ensurePartitionsBetween } from '../../packages/coordinator/src/platform/store/partitions.ts';
import { REGIONS } from './checks.mjs';
import { DAY_MS, sizesOf, total, withDatabase } from './database.mjs';
import { MONITORS } from './sample.mjs';
import { printTable } from './table.mjs';

const SAMPLED = 50;
/** Regions take turns, so two have a result in a minute. */
const LEVELS = [
  { level: 'minute', days: 0.5, perDay: 1_440, regions: 2, results: 1 },
  { level: 'hour', days: 4, perDay: 24, regions: 3, results: 40 },
  { level: 'day', days: 10, perDay: 1, regions: 3, results: 960 },
];
/** Log-normal around 100 ms: twentyfold within a day. */
const LATENCY_US =
  '(1e5 * exp(0.45 * sqrt(-2 * ln(1 - random())) * cos(2 * pi() * random())))::int8';

/** Bytes a day of the whole network, by level. */
export async function measureRollups(server) {
  const sizes = {};
  for (const level of LEVELS) {
    sizes[level.level] = await withDatabase(server, (database) => measure(database, level));
  }
  const mb = (bytes) => (bytes === 0 ? '' : (bytes / 1e6).toFixed(1));
  printTable(
    ['rollups of 1,000 monitors by', 'rows, MB a day', 'packed, MB a day'],
    Object.entries(sizes).map(([level, { rows, packed }]) => [level, mb(rows), mb(packed)]),
  );
  return sizes;
}

async function measure(database, { level, days, perDay, regions, results }) {
  const day = Math.floor(Date.now() / DAY_MS / 30) * 30 - 60;
  await ensurePartitionsBetween(database, day, day);
  await database.query(
    `insert into monitor (id, shard, revision) select 'steady-' || m, 0, 1 from generate_series(1, ${SAMPLED}) m`,
  );
  const each = `monitor, generate_series(0, ${days * perDay - 1}) n,
                lateral (select to_timestamp(${(day * DAY_MS) / 1_000} + n * ${86_400 / perDay}) as at) t`;
  await database.query(
    `insert into rollup_${level}
     select id, region, at, ${results}, 0, 0, 0, null, sum(us), array_agg(bucket order by bucket),
            array_agg(count order by bucket)
       from (select id, region, at, latency_bucket(us) as bucket, count(*), sum(us) as us
               from (select id, ($1::text[])[1 + (2 * n + r) % 3] as region, at, ${LATENCY_US} as us
                       from ${each}, generate_series(1, ${regions}) r, generate_series(1, ${results})) answers
              group by 1, 2, 3, 4) buckets
      group by id, region, at order by at`,
    [REGIONS],
  );
  await database.query(
    `insert into verdict_${level}
     select id, at, ${results * regions}, 0, 0, 0, 0, ${DAY_MS / perDay}, 0, 0, 0, 0 from ${each} order by at`,
  );
  const aDay = async (tables) =>
    (total(await sizesOf(database, tables, { compact: false })) / days / SAMPLED) * MONITORS;
  const rows = await aDay([`rollup_${level}`, `verdict_${level}`]);
  await (level === 'minute' ? convertMinutes(database) : packRollups(database, Date.now()));
  return { rows, packed: await aDay(['rollup_block']) };
}
