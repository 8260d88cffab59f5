// CPU time and memory for reading access logs, compared with Debian's goaccess on the same file.
//
//     npm run build && npm run bench -- traffic [--lines 1000000]
//
// An agent reads generated logs with flood detection on. goaccess builds a full report, so it does more work.
import { spawnSync } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { FloodWatch } from '../../packages/agent/src/traffic/floods/flood-watch.ts';
import { LogReader } from '../../packages/agent/src/traffic/log-source.ts';
import { parseSources } from '../../packages/agent/src/traffic/settings.ts';
import { Sums } from '../../packages/agent/src/traffic/sums.ts';

const { values } = parseArgs({ options: { lines: { type: 'string', default: '1000000' } } });
const count = Number(values.lines);
const folder = await mkdtemp(join(tmpdir(), 'tm-bench-'));
const quiet = { info() {}, warn: (...what) => console.error(...what), error: console.error };

/** 20,000 requests a second from 30,000 addresses. */
async function writeLog(path, lineOf) {
  const file = createWriteStream(path, { flags: 'a' });
  for (let i = 0; i < count; i += 1_000) {
    const lines = Array.from({ length: 1_000 }, (_, j) => lineOf(i + j));
    if (!file.write(`${lines.join('\n')}\n`)) await once(file, 'drain');
  }
  file.end();
  await once(file, 'finish');
  return (await stat(path)).size;
}

const from = Date.now() - (count / 20_000) * 1_000;
const partsOf = (i) => ({
  address: `198.${18 + (i % 2)}.${(i * 7) % 120}.${(i * 13) % 250}`,
  at: new Date(from + i / 20),
  path: `/products/${(i * 31) % 997}?ref=${i}`,
  status: i % 500 === 0 ? 502 : 200,
  seconds: (0.02 + ((i * 17) % 300) / 1_000).toFixed(3),
});
const AGENT =
  'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0.0.0';
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const two = (n) => String(n).padStart(2, '0');

function combined(i) {
  const { address, at, path, status, seconds } = partsOf(i);
  const day = `${two(at.getUTCDate())}/${MONTHS[at.getUTCMonth()]}/${at.getUTCFullYear()}`;
  const time = `${day}:${at.toISOString().slice(11, 19)} +0000`;
  return `${address} - - [${time}] "GET ${path} HTTP/1.1" ${status} 5120 "https://shop.example/" "${AGENT}" ${seconds}`;
}

function json(i) {
  const { address, at, path, status, seconds } = partsOf(i);
  return JSON.stringify({
    time_iso8601: at.toISOString(),
    remote_addr: address,
    request_uri: path,
    status,
    request_time: seconds,
    body_bytes_sent: 5_120,
    http_user_agent: AGENT,
    upstream_addr: 'a:80',
  });
}

async function read(name, lineOf) {
  const path = join(folder, `${name}.log`);
  await writeFile(path, '');
  const { logs } = parseSources(`- { service: shop, log: ${path} }`, name);
  const floods = new Map([['shop', new FloodWatch()]]);
  const sums = new Sums();
  const clock = { now: () => Date.now(), at: (ms) => ms };
  const reader = new LogReader({ sources: logs, positions: null, sums, floods, clock, log: quiet });
  await reader.poll(() => false);
  const bytes = await writeLog(path, lineOf);
  const before = process.cpuUsage();
  while (!(await reader.poll(() => true)));
  // Check for floods as often as an agent would.
  for (let i = 0; i < count; i += 100_000) floods.get('shop').look(from + count / 20);
  const { user, system } = process.cpuUsage(before);
  const requests = sums.take().reduce((all, sum) => all + sum.requests, 0);
  await reader.close();
  report(name, {
    cpuS: (user + system) / 1e6,
    bytes,
    rssMb: process.memoryUsage.rss() / 1e6,
    requests,
  });
  return path;
}

function report(name, { cpuS, bytes, rssMb, requests }) {
  const share = (100 * cpuS * 20_000) / count;
  console.log(
    `${name}: ${requests} requests, ${(bytes / 1e6).toFixed(0)} MB, ${cpuS.toFixed(1)} s of CPU, ` +
      `${share.toFixed(0)} % of a core at 20,000 a second, ${rssMb.toFixed(0)} MB of memory`,
  );
}

await read('json', json);
const path = await read('combined', combined);
const format = `%h %^[%d:%t %^] "%r" %s %b "%R" "%u" %T`;
const run = spawnSync(
  'bash',
  [
    '-c',
    `TIMEFORMAT='%U %S'; time goaccess "$1" --log-format='${format}' --date-format=%d/%b/%Y ` +
      `--time-format=%T --no-progress --no-global-config -o "$2" >/dev/null 2>&1`,
    'bash',
    path,
    join(folder, 'report.json'),
  ],
  { encoding: 'utf8' },
);
const [user, system] = run.stderr.trim().split(' ').map(Number);
console.log(
  run.status === 0
    ? `goaccess, combined: ${(user + system).toFixed(1)} s of CPU`
    : `no reference: goaccess exited with ${run.status}; install Debian's package of that name`,
);
await rm(folder, { recursive: true });
