// What storing, rolling up and packing add to the write-ahead log.
import { packRollups } from '../../packages/coordinator/src/history/rollups/pack-rollups.ts';
import { packDue } from '../../packages/coordinator/src/history/rollups/pack-rounds.ts';
import { rollUp } from '../../packages/coordinator/src/history/rollups/roll-up.ts';
import { ensurePartitionsBetween } from '../../packages/coordinator/src/platform/store/partitions.ts';
import { DAY_MS, HOUR_MS, RETENTION, valueOf, withDatabase, withServer } from './database.mjs';
import { Sample } from './sample.mjs';
import { printTable } from './table.mjs';

const SAMPLED = 20;
/** Minutes are first packed after nine hours. */
const HOURS = { warmUp: 10, measured: 2 };
const CHECKPOINT_EVERY_MS = HOUR_MS / 2;
const SETTINGS = {
  full_page_writes: 'on',
  wal_compression: 'on',
  autovacuum: 'off',
  checkpoint_timeout: '1d',
};

export const measureWritten = () => withServer((server) => withDatabase(server, measure), SETTINGS);

async function measure(database) {
  const day = Math.floor(Date.now() / DAY_MS) - 2;
  await ensurePartitionsBetween(database, day, day);
  const sample = new Sample(database, { monitors: SAMPLED });
  const steps = {
    'storing, with the log': (atMs) => sample.run(atMs - CHECKPOINT_EVERY_MS, atMs),
    rollups: (atMs) => rollUp(database, RETENTION, atMs),
    'packing rounds and the log': (atMs) => packDue(database, atMs),
    'packing rollups': (atMs) => packRollups(database, atMs),
    vacuum: () => database.query('vacuum'),
  };
  const bytes = Object.fromEntries(Object.keys(steps).map((name) => [name, 0]));
  const position = () => valueOf(database, "(pg_current_wal_insert_lsn() - '0/0')::float8");
  const fromMs = day * DAY_MS + HOURS.warmUp * HOUR_MS;
  const endMs = fromMs + HOURS.measured * HOUR_MS;
  for (let atMs = day * DAY_MS + CHECKPOINT_EVERY_MS; atMs <= endMs; atMs += CHECKPOINT_EVERY_MS) {
    for (const [name, step] of Object.entries(steps)) {
      const before = await position();
      await step(atMs);
      if (atMs > fromMs) bytes[name] += (await position()) - before;
    }
    await database.query('checkpoint');
  }
  const scale = (100 / SAMPLED) * (24 / HOURS.measured);
  printTable(
    ['write-ahead log of 100 monitors', 'MB a day'],
    Object.entries(bytes).map(([name, sum]) => [name, ((sum * scale) / 1e6).toFixed(0)]),
  );
}
