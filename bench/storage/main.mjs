// What history takes on disk and how fast it is read, beside Prometheus with blackbox_exporter.
//
//     npm run build && npm run bench:storage -- [--steady] [--permanent] [--reads] [--month] [--monitors 3]
//
// Without a flag all parts run, then the reference and the summary. `--monitors` is the size of the month's
// sample. docs/benchmarks/storage.md has the method and the figures.
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { NO_REFERENCE, measureReference } from '../reference/prometheus.mjs';
import { RETENTION, startServer, total } from './database.mjs';
import { measureMonth } from './month.mjs';
import { measurePermanent } from './permanent.mjs';
import { measureReads } from './reads.mjs';
import { BATCH_RESULTS, ROUNDS_A_DAY } from './sample.mjs';
import { measureSteady } from './steady.mjs';
import { printTable } from './table.mjs';

/** An hour is packed 65 minutes after its end, so rounds are rows for 125 minutes at most. */
const UNPACKED_DAYS = 125 / 1_440;
/** Retention keeps one in 300, and those over the oldest tile that still has batches: fewer than one in 100. */
const CHECKPOINTS_KEPT = 0.01;

const PARTS = {
  steady: () => measureSteady(server),
  permanent: () => measurePermanent(server),
  reads: () => measureReads(server, folder),
  month: () => measureMonth(server, Number(options.monitors)),
};
const names = Object.keys(PARTS);
const { values: options } = parseArgs({
  options: {
    ...Object.fromEntries(names.map((name) => [name, { type: 'boolean' }])),
    monitors: { type: 'string', default: '3' },
  },
});
const chosen = names.filter((name) => options[name]);

const folder = await mkdtemp(join(tmpdir(), 'tm-bench-'));
await chmod(folder, 0o711); // Run by root, the server is another user.
const server = await startServer(folder);
const measured = {};
try {
  for (const name of chosen.length > 0 ? chosen : names) {
    measured[name] = await PARTS[name]();
    console.log(`\nload average: ${loadavg()[0].toFixed(1)}`);
  }
} finally {
  await server.stop();
  await rm(folder, { recursive: true });
}
if (chosen.length === 0) {
  // 240 scrapes of each target, as in a block of two hours at 30 s.
  const scrapes = { targets: 20, intervalMs: 500, durationMs: 120_000, scheme: 'https' };
  printSummary(measured, await measureReference(scrapes));
}

function printSummary({ steady: { fresh, packed }, permanent, reads }, reference) {
  const gb = (bytes) => `${((bytes * ROUNDS_A_DAY) / 1e9).toFixed(1)} GB`;
  const mb = (bytes) => `${(bytes / 1e6).toFixed(1)} MB a day`;
  const theirs = (show) =>
    reference === null
      ? ''
      : `${show(reference.chunkBytesPerProbe)} + ${show(reference.indexBytesPerProbe)} of index`;
  const { rawDays } = RETENTION;
  const raw = total(packed) * (rawDays - UNPACKED_DAYS) + total(fresh) * UNPACKED_DAYS;
  const log = (permanent / BATCH_RESULTS + packed.checkpoint * CHECKPOINTS_KEPT) * ROUNDS_A_DAY;
  printTable(
    ['1,000 monitors at 30 s', 'TrustMonitor', 'Prometheus with blackbox_exporter'],
    [
      ['bytes for a steady round', Math.round(total(packed)), theirs(Math.round)],
      [`raw data of ${rawDays} days`, gb(raw), theirs((bytes) => gb(bytes * rawDays))],
      ['kept permanently: the log', mb(log), ''],
      ['with rollups by day', mb(log + reads.bytesADay.day), ''],
      ...['uptime, 90 days', 'history, 90 days by day'].map((name) => [
        `GET ${name}`,
        `${reads.medianMs[name]} ms`,
        '',
      ]),
    ],
  );
  if (reference === null) console.log(NO_REFERENCE);
}
