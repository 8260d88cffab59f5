// The overview and a status page of 1,000 monitors over 90 days, by how often their state changes.
import { join } from 'node:path';
import { insertRevisions } from '../../packages/coordinator/src/platform/store/revisions.ts';
import { loadSite } from '../../packages/coordinator/src/publishing/status-pages/load.ts';
import { completeMonitor } from '../../packages/protocol/src/index.ts';
import { cpuMs } from '../reference/programs.mjs';
import { withCoordinator } from './coordinator.mjs';
import { DAY_MS, serverCpuMs, withDatabase } from './database.mjs';
import { printTable } from './table.mjs';

const MONITORS = 1_000;
const DAYS = 90;
const CHANGES_A_DAY = [0.3, 2, 10];
const REQUESTS = 5;
export const PAGE = { id: 'all', title: 'All', groups: [{ name: 'All', select: {} }] };

export async function measureFigures(server, folder) {
  const rows = [];
  for (const changes of CHANGES_A_DAY) {
    await withDatabase(server, async (database, url) => {
      await writeMonitors(database, 1, true);
      await fillTimelines(database, changes);
      await database.query('vacuum analyze');
      const deps = { database, keyRings: {}, clock: Date.now, settings: {} };
      const page = await measureCpu(server, process.pid, () =>
        loadSite(PAGE, 'https://example.test/', deps),
      );
      // Paused, as there are no agents.
      await writeMonitors(database, 2, false);
      const from = new Date(Date.now() - DAYS * DAY_MS).toISOString();
      const overview = await withCoordinator(
        join(folder, `figures-${changes}`),
        url,
        ({ pid, get }) => measureCpu(server, pid, () => get(`/v1/uptime?from=${from}`)),
      );
      rows.push([changes, overview, page]);
    });
  }
  printTable(['changes a day', 'overview, CPU ms', 'status page, CPU ms'], rows);
}

export function writeMonitors(database, revision, enabled, length = MONITORS) {
  const revisions = Array.from({ length }, (_, n) => ({
    definition: completeMonitor({ name: `m-${n}`, url: 'https://example.test/', enabled }),
    revision,
    checkDigest: '00'.repeat(32),
    sealedSecrets: {},
  }));
  return insertRevisions(database, revisions);
}

/** Outages of a minute. */
export function fillTimelines(database, changes, days = DAYS) {
  return database.query(
    `insert into timeline (monitor, at_ms, state)
     select id, at + after_ms, state
       from generate_series($1::bigint, $2 - 120000::bigint, $3) at, monitor,
            (values (0, 'down'), (60000, 'up')) c (after_ms, state)
     union all select id, $2, 'paused' from monitor order by 2`,
    [Date.now() - days * DAY_MS, Date.now(), Math.round((2 * DAY_MS) / changes)],
  );
}

/** Of the process and PostgreSQL together, for one request. */
export async function measureCpu(server, pid, request, count = REQUESTS) {
  const read = async () => (await cpuMs(pid)) + serverCpuMs(server);
  for (let i = 0; i < 2; i += 1) await request();
  const before = await read();
  for (let i = 0; i < count; i += 1) await request();
  return Math.round(((await read()) - before) / count);
}
