// GET of a monitor's past from a coordinator.
import { convertMinutes } from '../../packages/coordinator/src/history/rollups/convert-minutes.ts';
import { packRollups } from '../../packages/coordinator/src/history/rollups/pack-rollups.ts';
import { ensurePartitionsBetween } from '../../packages/coordinator/src/platform/store/partitions.ts';
import { insertRevisions } from '../../packages/coordinator/src/platform/store/revisions.ts';
import { completeMonitor } from '../../packages/protocol/src/index.ts';
import { cpuMs } from '../reference/programs.mjs';
import { REGIONS } from './checks.mjs';
import { withCoordinator } from './coordinator.mjs';
import { DAY_MS, RETENTION, serverCpuMs, withDatabase } from './database.mjs';
import { printTable } from './table.mjs';

const SAMPLED = 25;
const DAYS = 90;
const REQUESTS = 100;

/** Regions take turns, so two have a result in a minute. 75 buckets are latencies that vary twentyfold. */
const LEVELS = [
  {
    level: 'minute',
    days: RETENTION.minuteDays,
    perDay: 1_440,
    regions: 2,
    results: 1,
    buckets: 1,
  },
  { level: 'hour', days: DAYS, perDay: 24, regions: 3, results: 40, buckets: 30 },
  { level: 'day', days: DAYS, perDay: 1, regions: 3, results: 960, buckets: 75 },
];

export function measureReads(server, folder) {
  return withDatabase(server, async (database, url) => {
    const today = Math.floor(Date.now() / DAY_MS);
    await ensurePartitionsBetween(database, today - RETENTION.minuteDays, today);
    for (let ago = 30; ago <= DAYS; ago += 30)
      await ensurePartitionsBetween(database, today - ago, today - ago);
    for (const level of LEVELS) await fill(database, level, today);
    return withCoordinator(folder, url, async (coordinator) => {
      await createMonitors(database);
      await convertMinutes(database);
      await packRollups(database, Date.now());
      await database.query('vacuum analyze');
      await timeReads(server, coordinator);
    });
  });
}

async function fill(database, { level, days, perDay, regions, results, buckets }, today) {
  const from = new Date((today - days) * DAY_MS);
  const each = `generate_series($1::timestamptz, now(), interval '${DAY_MS / perDay} ms') at, generate_series(1, ${SAMPLED}) m`;
  await database.query(
    `insert into rollup_${level}
     select 'steady-' || m, region, at, ${results}, 0, 0, 0, null, ${results} * 100000,
            array(select (250 + b)::smallint from generate_series(1, ${buckets}) b),
            array_fill(${Math.round(results / buckets)}, array[${buckets}])
       from ${each}, unnest($2::text[]) as region order by at`,
    [from, REGIONS.slice(0, regions)],
  );
  await database.query(
    `insert into verdict_${level}
     select 'steady-' || m, at, ${results * regions}, 0, 0, 0, 0, ${DAY_MS / perDay}, 0, 0, 0, 0
       from ${each} order by at`,
    [from],
  );
}

/** Paused, as there are no agents. The current day and the last two hours are read from their parts, as always. */
async function createMonitors(database) {
  for (let n = 1; n <= SAMPLED; n += 1) {
    const definition = completeMonitor({
      name: `steady-${n}`,
      url: 'https://example.test/',
      interval: '30s',
      enabled: false,
    });
    await insertRevisions(database, [
      { definition, revision: 1, checkDigest: '00'.repeat(32), sealedSecrets: {} },
    ]);
  }
  await database.query("update monitor set created_at = now() - interval '1 year'");
  await database.query(
    `insert into rollup_due select level, id, date_trunc(level, at, 'UTC')
       from monitor, unnest(array['day', 'hour']) as level,
            unnest(array[now(), now() - interval '1 hour']) as at
     on conflict do nothing`,
  );
}

async function timeReads(server, { pid, get }) {
  const ago = (days) => new Date(Date.now() - days * DAY_MS).toISOString();
  const reads = {
    'uptime, 24 hours': 'uptime?window=24h',
    'uptime, 90 days': 'uptime?window=90d',
    'history, 90 days by day': `history?step=1d&from=${ago(90)}`,
    'history, 30 days by hour': `history?step=1h&from=${ago(30)}`,
    'history, 24 hours by minute': `history?step=1m&from=${ago(1)}`,
  };
  const cpu = async () => [await cpuMs(pid), serverCpuMs(server)];
  const rows = [];
  for (const [name, path] of Object.entries(reads)) {
    await timesOf(get, path); // Warms up the compiler.
    const before = await cpu();
    const times = await timesOf(get, path);
    const costs = (await cpu()).map((ms, i) => (ms - before[i]) / REQUESTS);
    rows.push([
      name,
      ...[times[REQUESTS * 0.5], times[REQUESTS * 0.95], ...costs].map((ms) => ms.toFixed(1)),
    ]);
  }
  printTable(['GET', 'p50 ms', 'p95 ms', 'coordinator, CPU ms', 'PostgreSQL, CPU ms'], rows);
}

async function timesOf(get, path) {
  const times = [];
  for (let i = 0; i < REQUESTS; i += 1) {
    const start = performance.now();
    await get(`/v1/monitors/steady-${1 + (i % SAMPLED)}/${path}`);
    times.push(performance.now() - start);
  }
  return times.toSorted((a, b) => a - b);
}
