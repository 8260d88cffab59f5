// What history takes on disk and how fast it is read, beside Prometheus with blackbox_exporter.
//
//     npm run build && npm run bench -- storage [--steady] [--permanent] [--rollups] [--written] [--reads] [--figures] [--page] [--beside CHECKOUT] [--month] [--monitors 3]
//
// Without a flag all parts run, then the reference. The first three together also give the sum of a year.
// `--monitors` is the size of the month's sample. docs/benchmarks.md#disk-space has the method and the figures.
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { NO_REFERENCE, measureReference } from '../reference/prometheus.mjs';
import { RETENTION, total, withServer } from './database.mjs';
import { measureFigures } from './figures.mjs';
import { measureMonth } from './month.mjs';
import { measurePermanent } from './permanent.mjs';
import { measureReads } from './reads.mjs';
import { measureRollups } from './rollups.mjs';
import { ROUNDS_A_DAY } from './sample.mjs';
import { measureStatusPage } from './status-page.mjs';
import { measureSteady } from './steady.mjs';
import { printTable } from './table.mjs';
import { measureWritten } from './written.mjs';
import { sumYear } from './year.mjs';

const PARTS = {
  steady: measureSteady,
  permanent: measurePermanent,
  rollups: measureRollups,
  written: measureWritten,
  reads: measureReads,
  figures: measureFigures,
  page: (server) => measureStatusPage(server, options.beside),
  month: (server) => measureMonth(server, Number(options.monitors)),
};
const names = Object.keys(PARTS);
const { values: options } = parseArgs({
  options: {
    ...Object.fromEntries(names.map((name) => [name, { type: 'boolean' }])),
    beside: { type: 'string' },
    monitors: { type: 'string', default: '3' },
  },
});
const chosen = names.filter((name) => options[name]);

const measured = {};
await withServer(async (server, folder) => {
  for (const name of chosen.length > 0 ? chosen : names) {
    measured[name] = await PARTS[name](server, folder);
    console.log(`\nload average: ${loadavg()[0].toFixed(1)}`);
  }
});
const year = measured.steady && measured.permanent && measured.rollups && sumYear(measured);
if (chosen.length === 0) {
  // 240 scrapes of each target, as in a block of two hours at 30 s.
  const scrapes = { targets: 20, intervalMs: 500, durationMs: 120_000, scheme: 'https' };
  printComparison(await measureReference(scrapes));
}

function printComparison(reference) {
  if (reference === null) return console.log(NO_REFERENCE);
  const { rawDays } = RETENTION;
  const gb = (bytes) => `${(bytes / 1e9).toFixed(1)} GB`;
  const theirs = (show) =>
    `${show(reference.chunkBytesPerProbe)} + ${show(reference.indexBytesPerProbe)} of index`;
  printTable(
    ['1,000 monitors at 30 s', 'TrustMonitor', 'Prometheus with blackbox_exporter'],
    [
      ['bytes for a steady round', Math.round(total(measured.steady.packed)), theirs(Math.round)],
      [
        `raw data of ${rawDays} days`,
        gb(year.raw),
        theirs((bytes) => gb(bytes * rawDays * ROUNDS_A_DAY)),
      ],
    ],
  );
}
