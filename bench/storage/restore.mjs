// How long a restore takes: `npm run build && npm run bench -- restore [--monitors 1000] [--days 14] [--backup]`
//
// One monitor is simulated by the coordinator's code, at the share of batches and checkpoints that it has among a
// thousand. Its rounds, blocks, rollups and log are multiplied on their way into a backup, which the command restores.
// The time ends with a complete database, before the server starts. Copies of one monitor may compress better than real
// ones. The full size needs about 20 GB of disk.
import { execFile, execFileSync } from 'node:child_process';
import { createWriteStream, readFileSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, rm, stat } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { parseArgs, promisify } from 'node:util';
import { writeArchive } from '../../packages/supervisor/src/backup/archive.ts';
import { entriesOf, FORMAT } from '../../packages/supervisor/src/backup/contents.ts';
import { ensureBackupKey } from '../../packages/supervisor/src/stack/backup-key.ts';
import { pathsOf } from '../../packages/cli-base/src/data-folder/paths.ts';
import { withSnapshot } from '../../packages/coordinator/src/platform/backups/index.ts';
import { DAY_MS, startServer, withDatabase } from './database.mjs';
import { runDay } from './month.mjs';
import { multiply } from './multiply.mjs';
import { Sample } from './sample.mjs';
import { printTable } from './table.mjs';

const CLI = join(import.meta.dirname, '../../packages/cli/bin/trustmonitor.js');
const GROWING =
  /^(journal|round_block|rollup_block|batch|checkpoint|log_(entry|leaves|tile)|(rollup|verdict)_(minute|hour|day))$/;

const { values } = parseArgs({
  options: {
    monitors: { type: 'string', default: '1000' },
    days: { type: 'string', default: '14' },
    backup: { type: 'boolean', default: false },
  },
});
const [monitors, days] = [Number(values.monitors), Number(values.days)];

async function simulate(database) {
  const sample = new Sample(database, { monitors: 1 });
  const today = Math.floor(Date.now() / DAY_MS);
  for (let day = today - days; day < today; day++) await runDay(database, sample, day * DAY_MS);
}

async function writeBackup(snapshot, key, file) {
  const { layout } = snapshot;
  async function* read(table) {
    const bytes = await buffer(snapshot.read(table));
    if (GROWING.test(table.parent ?? table.name)) yield* multiply(bytes, table.columns, monitors);
    else yield bytes;
  }
  const madeAt = new Date().toISOString();
  const manifest = { format: FORMAT, madeAt, server: null, database: layout };
  const files = [{ name: 'data/root.json', body: Buffer.from('{}') }];
  const entries = entriesOf(manifest, files, { layout, read });
  await pipeline(writeArchive(entries, key), createWriteStream(file));
}

/** Of all children that have ended, with theirs: fields 16 and 17 of proc(5). */
function childrenCpuS() {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

async function timed(...args) {
  const [began, cpuS] = [performance.now(), childrenCpuS()];
  await promisify(execFile)(process.execPath, [CLI, 'server', ...args], {
    env: { PATH: process.env.PATH },
  });
  const seconds = (performance.now() - began) / 1_000;
  const load = loadavg()[1].toFixed(1);
  return `${seconds.toFixed(0)} s, ${(childrenCpuS() - cpuS).toFixed(0)} s of CPU, at a load of ${load}`;
}

const mb = (count) => `${(count / 1e6).toFixed(0)} MB`;
const folder = await mkdtemp(join(tmpdir(), 'tm-bench-'));
await chmod(folder, 0o711); // Run by root, the server is another user.
const server = await startServer(folder);
try {
  const [file, old, data] = ['backup.tar.age', 'old', 'new'].map((name) => join(folder, name));
  await mkdir(old);
  const key = await ensureBackupKey(pathsOf(old));
  await withDatabase(server, async (database, url) => {
    await simulate(database);
    await withSnapshot(url, (snapshot) => writeBackup(snapshot, key, file));
  });
  await server.stop();
  const rows = [['backup', mb((await stat(file)).size)]];
  console.error(`Restoring ${rows[0][1]}...`);
  const where = ['--key', pathsOf(old).backupKeyFile, '--data', data];
  rows.push(['restore into a new PostgreSQL', await timed('restore', file, ...where)]);
  await rm(file);
  const used = execFileSync('du', ['-sb', '--exclude=pg_wal', data], { encoding: 'utf8' });
  rows.push(['database', mb(parseInt(used, 10))]);
  if (values.backup)
    rows.push(['another backup, read back', await timed('backup', '--data', data)]);
  printTable([`${monitors} monitors, ${days} days`, ''], rows);
} finally {
  await server.stop();
  await rm(folder, { recursive: true });
}
