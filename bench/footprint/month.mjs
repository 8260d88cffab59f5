// What a stack retains after a month's rounds, requests and reconnections, which it gets as fast as it can take them.
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '@trustmonitor/testkit/until';
import { query } from './database.mjs';
import { inScratch, readPids, startTarget, startUp } from './stack.mjs';
import { round } from './figures.mjs';
import { STACKS } from './system.mjs';

const DAYS = 30;
const REQUESTS_A_DAY = 1_440;
/** Each is checked every second. */
const MONITORS = 300;
const COUNTED = ['coordinator', 'agent-local-1', 'stack'];
const LIMIT_MS = 120_000;

export function measureMonth({ program, rounds }) {
  return inScratch(async (folder, atEnd) => {
    const target = await startTarget(atEnd);
    const census = JSON.stringify(join(import.meta.dirname, 'census.cjs'));
    const options = {
      program,
      folder,
      env: { NODE_OPTIONS: `--require ${census}`, TM_CENSUS: folder },
      urls: target.urls('ours', MONITORS),
      settings: { interval: '1s', timeout: '900ms' },
      flags: STACKS['one-agent'],
      canaryPort: target.port,
    };
    const stack = await startUp(options, atEnd);
    const days = [];
    for (let day = 1; day <= DAYS; day += 1) {
      await reconnect(stack);
      await sendRequests(stack);
      const probes = await untilProbed(target, (rounds * day) / DAYS);
      days.push(await Promise.all(COUNTED.map((name) => count(folder, name, stack.pids[name]))));
      const cells = days.at(-1).map((one) => `${one.name} ${one.mb} MB, ${one.descriptors} files`);
      console.log(`day ${day}, ${probes} probes: ${cells.join('; ')}`);
    }
    // Rounds that are under way count too, so the least of several days is nearest to what stays.
    return COUNTED.flatMap((name, i) =>
      [10, 20, 30].map((day) => ({
        what: `MB retained by ${name}, days ${day - 4} to ${day}`,
        ours: Math.min(...days.slice(day - 5, day).map((all) => all[i].mb)),
      })),
    );
  });
}

async function untilProbed(target, wanted) {
  for (let probes = 0; ;) {
    const before = probes;
    const hasMore = async () => (await target.counts()).ours > before;
    await until('further probes', hasMore, LIMIT_MS, 1_000);
    probes = (await target.counts()).ours;
    if (probes >= wanted) return probes;
    await pause(1_000);
  }
}

/** Ends all connections to the database, and kills the broker, which the supervisor starts again. */
async function reconnect({ data }) {
  await query(
    data,
    "select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'trustmonitor%'",
  );
  const { nats } = await readPids(data);
  process.kill(nats, 'SIGKILL');
  await until('a new broker', async () => ((await readPids(data)).nats ?? nats) !== nats, LIMIT_MS);
}

/** One for each minute. The first of each hour reads the metrics, and the others a monitor. */
async function sendRequests({ data, address }) {
  const token = (await readFile(join(data, 'admin.token'), 'utf8')).trim();
  const headers = { authorization: `Bearer ${token}` };
  for (let i = 0; i < REQUESTS_A_DAY; i += 1) {
    const path = i % 60 === 0 ? '/metrics' : `/v1/monitors/site-${i % MONITORS}`;
    const isAnswered = async () => {
      const response = await fetch(`http://${address}${path}`, { headers });
      await response.arrayBuffer();
      return response.ok;
    };
    await until(`an answer to ${path}`, isAnswered, LIMIT_MS, 1_000);
  }
}

async function count(folder, name, pid) {
  const file = join(folder, String(pid));
  process.kill(pid, 'SIGUSR2');
  const text = await until(`the census of ${name}`, () => readFile(file, 'utf8'), LIMIT_MS);
  await rm(file);
  const { bytes, descriptors } = JSON.parse(text);
  return { name, mb: round(bytes / 1e6, 1), descriptors };
}
