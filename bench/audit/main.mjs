// Times `trustmonitor log audit --report` against a coordinator process. Needs Linux.
//
//     npm run build && npm run bench -- audit [--days 30] [--monitors 100]
//
// It writes the packed history of healthy HTTPS monitors, each checked every 30 s by one of three agents in turn. Each
// agent signs a batch every five seconds. One monitor's report is then audited over loopback.
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { pathsOf } from '../../packages/cli-base/src/data-folder/paths.ts';
import { runCoordinator } from '../storage/coordinator.mjs';
import {
  DAY_MS,
  HOUR_MS,
  serverCpuMs,
  total,
  withDatabase,
  withServer,
} from '../storage/database.mjs';
import { printTable } from '../storage/table.mjs';
import { writeHistory } from './history.mjs';
import { PastNetwork } from './network.mjs';

const CLI = join(import.meta.dirname, '../../packages/cli/src/main.ts');
const PRINT_USAGE = `data:text/javascript,process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))`;

const { values } = parseArgs({
  options: {
    days: { type: 'string', default: '30' },
    monitors: { type: 'string', default: '100' },
  },
});
const hours = Math.ceil(Number(values.days) * 24);
const toMs = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;
const period = { fromMs: toMs - hours * HOUR_MS, toMs };
const seconds = (ms) => (ms / 1_000).toFixed(1);
const megabytes = (kib) => ((kib * 1_024) / 1e6).toFixed(0);

await withServer((server, folder) =>
  withDatabase(server, async (database, url) => {
    const paths = pathsOf(join(folder, 'network'));
    const network = new PastNetwork(database, paths, period.fromMs - DAY_MS);
    const file = join(folder, 'report.json');
    writeFileSync(file, await writeHistory(network, Number(values.monitors), period));
    await database.query('analyze');
    const cpuMs = total(process.cpuUsage()) / 1_000 + serverCpuMs(server);
    console.log(`Writing the history took ${seconds(cpuMs)} s of CPU.`);
    const settings = { TM_RETENTION_RAW_DAYS: String(Math.ceil(hours / 24) + 3) };
    await runCoordinator(
      paths,
      url,
      (coordinator) => measure(file, paths, coordinator, server),
      settings,
    );
  }),
);

async function measure(file, paths, coordinator, postgres) {
  const read = () => [performance.now(), serverCpuMs(coordinator), serverCpuMs(postgres)];
  const command = ['log', 'audit', '--json', '--report', file, '--root', paths.rootFile];
  const access = ['--url', coordinator.url, '--token-file', paths.adminTokenFile];
  const before = read();
  // Throws unless the figures agree.
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [
    '--import',
    PRINT_USAGE,
    CLI,
    ...command,
    ...access,
  ]);
  const [elapsed, coordinatorCpu, postgresCpu] = read().map((ms, i) => seconds(ms - before[i]));
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr.trim().split('\n').at(-1));
  const { results, batches, measuredMs } = JSON.parse(stdout).reports[0].recomputed;
  const [, peak] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${coordinator.pid}/status`, 'utf8'));
  console.log(
    `Audited ${measuredMs / HOUR_MS} hours in ${elapsed} s: ${results} results in ${batches} batches.`,
  );
  printTable(
    ['process', 'CPU, s', 'peak memory, MB'],
    [
      ['audit', seconds((userCPUTime + systemCPUTime) / 1_000), megabytes(maxRSS)],
      ['coordinator', coordinatorCpu, megabytes(peak)],
      ['PostgreSQL', postgresCpu, ''],
    ],
  );
}
