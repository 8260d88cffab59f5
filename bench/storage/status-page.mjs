// A status page of 200 services with a year of history: its bytes, and the CPU time of a request that is not cached.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { sumTimelines } from '../../packages/coordinator/src/history/timeline/totals.ts';
import { withDatabase } from './database.mjs';
import { PAGE, fillTimelines, measureCpu, writeMonitors } from './figures.mjs';
import { printTable } from './table.mjs';

const SERVICES = 200;
const DAYS = 365;
/** An outage of a minute each month, and one each day. */
const CHANGES_A_DAY = [2 / 30, 2];
const REQUESTS = 5;
const LOAD = 'packages/coordinator/src/publishing/status-pages/load.ts';

/** `beside` is a built checkout of another release, which reads the same database. */
export async function measureStatusPage(server, beside) {
  const here = resolve(import.meta.dirname, '../..');
  const cases = [
    ...(beside === undefined ? [] : [['beside, 90 days', beside, PAGE]]),
    ...[30, 90, 365].map((days) => [`${days} days`, here, { ...PAGE, days }]),
  ];
  const rows = [];
  for (const changes of CHANGES_A_DAY) {
    await withDatabase(server, async (database) => {
      await writeMonitors(database, 1, true, SERVICES);
      await database.query(`update monitor set created_at = now() - interval '${DAYS} days'`);
      await fillTimelines(database, changes, DAYS);
      await sumTimelines(database, Date.now());
      await database.query('vacuum analyze');
      const deps = { database, keyRings: {}, clock: Date.now, settings: {} };
      for (const [name, checkout, page] of cases) {
        const { loadSite } = await import(pathToFileURL(resolve(checkout, LOAD)).href);
        const request = async () =>
          (await loadSite(page, 'https://example.test/', deps)).get('index.html')();
        const cpuMs = await measureCpu(server, process.pid, request, REQUESTS);
        const html = Buffer.from(await request());
        rows.push([Math.round(changes * 15), name, html.length, gzipSync(html).length, cpuMs]);
      }
    });
  }
  printTable(['outages a month', 'page', 'bytes', 'with gzip', 'CPU ms'], rows);
}
