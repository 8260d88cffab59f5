// Thirty simulated days of writing, rollups, packing, retention and archiving: does a round cost more with age?
import {
  applyRetention,
  archiveLog,
} from '../../packages/coordinator/src/history/retention/drop-expired.ts';
import { packRollups } from '../../packages/coordinator/src/history/rollups/pack-rollups.ts';
import { packDue } from '../../packages/coordinator/src/history/rollups/pack-rounds.ts';
import { rollUp } from '../../packages/coordinator/src/history/rollups/roll-up.ts';
import { ensurePartitions } from '../../packages/coordinator/src/platform/store/partitions.ts';
import {
  DAY_MS,
  HOUR_MS,
  RETENTION,
  serverCpuMs,
  sizesOf,
  total,
  valueOf,
  withDatabase,
} from './database.mjs';
import { Sample } from './sample.mjs';
import { RAW_TABLES } from './steady.mjs';
import { printTable } from './table.mjs';

const DAYS = 30;
const REPORT_EVERY_DAYS = 5;
const STEP_MS = 4 * HOUR_MS;

export function measureMonth(server, monitors) {
  return withDatabase(server, async (database) => {
    const sample = new Sample(database, { monitors });
    const startMs = (Math.floor(Date.now() / DAY_MS) - DAYS) * DAY_MS;
    const cpuUs = () => [total(process.cpuUsage()), serverCpuMs(server) * 1_000];
    const rows = [];
    for (let day = 0; day < DAYS;) {
      const [before, rounds, first] = [cpuUs(), sample.rounds, day];
      for (; day < first + REPORT_EVERY_DAYS; day += 1)
        await runDay(database, sample, startMs + day * DAY_MS);
      const costs = cpuUs().map((us, i) =>
        ((us - before[i]) / (sample.rounds - rounds)).toFixed(0),
      );
      rows.push([`${first + 1} to ${day}`, ...costs, ...(await diskOf(database))]);
    }
    printTable(
      ['days', 'Node, µs a round', 'PostgreSQL, µs a round', 'rounds kept', 'MB', 'bytes a round'],
      rows,
    );
  });
}

export async function runDay(database, sample, startMs) {
  await ensurePartitions(database, startMs);
  for (let atMs = startMs + STEP_MS; atMs <= startMs + DAY_MS; atMs += STEP_MS) {
    await sample.run(atMs - STEP_MS, atMs);
    await rollUp(database, RETENTION, atMs);
    await packDue(database, atMs);
    await packRollups(database, atMs);
  }
  await applyRetention(database, RETENTION, startMs + DAY_MS);
  await archiveLog(database);
}

async function diskOf(database) {
  const bytes = total(await sizesOf(database, [...RAW_TABLES, 'log_archive_index']));
  const kept = await valueOf(
    database,
    '(select sum(cardinality(marks)) from round_block) + (select coalesce(sum(cardinality(marks)), 0) from journal)',
  );
  return [kept, (bytes / 1e6).toFixed(1), (bytes / Number(kept)).toFixed(0)];
}
