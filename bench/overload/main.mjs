// `npm run bench -- overload`: a thousand monitors fail together while the coordinator has half a core. Linux only, as root.
//
//     [--program CHECKOUT] [--cores 0.5] [--memory 512]
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildProgram, PROGRAM } from '../../scripts/build/program.ts';
import { round } from '../footprint/figures.mjs';
import { commandOf, inScratch } from '../footprint/stack.mjs';
import { measureAlertPage, measureEdit } from './costs.mjs';
import { INTERVAL_S } from './fleet.mjs';
import { failAll, runOutage } from './outage.mjs';
import { startFleet } from './stack.mjs';

const [SMALL, LARGE] = [100, 1_000];
/** docs/reliability.md: the interval, the timeout, `confirm.after` and 3 s. */
const PROMISED_S = INTERVAL_S + 10 + 5 + 3;

const { values } = parseArgs({
  options: {
    program: { type: 'string' },
    cores: { type: 'string', default: '0.5' },
    memory: { type: 'string', default: '512' },
  },
});
const limits = { cores: Number(values.cores), memoryMb: Number(values.memory) };
const program = values.program === undefined ? PROGRAM : resolve(values.program, 'dist/program');

function refuse(why) {
  console.error(why);
  process.exit(2);
}
if (process.getuid?.() !== 0)
  refuse('The coordinator is limited by a cgroup: run this as root, on Linux.');
if (!(limits.cores >= 0.01 && limits.memoryMb >= 1))
  refuse('--cores takes a share such as 0.5, and --memory megabytes such as 512.');
if (values.program === undefined) await buildProgram();
else if (!existsSync(commandOf(program)))
  refuse(
    `${join(values.program, 'dist/program')} holds no program: run "npm run build" in that checkout.`,
  );

/** The requests are measured without limits: a coordinator at its limit uses the same CPU time with and without them. */
const measure = (size, hasOutage) =>
  inScratch(async (folder, atEnd) => {
    console.log(`${size} monitors: starting`);
    const stack = await startFleet({ program, size, folder }, atEnd);
    const edit = await measureEdit(stack);
    console.log(`${size} monitors: all targets fail`);
    const outage = hasOutage ? await runOutage(stack, limits, atEnd) : {};
    await failAll(stack);
    return { ...outage, edit, alertPage: await measureAlertPage(stack) };
  });

const small = await measure(SMALL, false);
const large = await measure(LARGE, true);

const compare = (request, figure) => ({
  [`${SMALL} monitors`]: round(small[request][figure], 1),
  [`${LARGE} monitors`]: round(large[request][figure], 1),
  ratio: round(large[request][figure] / small[request][figure], 1),
});
console.table({
  'editing one monitor, ms of CPU': compare('edit', 'cpuMs'),
  'editing one monitor, quickest ms': compare('edit', 'quickestMs'),
  'first page of the alerts, ms of CPU': compare('alertPage', 'cpuMs'),
  'first page of the alerts, quickest ms': compare('alertPage', 'quickestMs'),
});

const rows = [
  ['notices that the database is away', large.awayNotices, 0],
  ['lines of the log that blame the database', large.awayLines, 0],
  ['switches to the stores in memory', large.inMemory, 0],
  ['gaps', large.gaps, 0],
  ['restarts of the coordinator', Number(large.wasRestarted), 0],
  ['first page, s', large.firstPageMs / 1_000, PROMISED_S],
  ['every monitor has its alert, s', large.allRoutedMs / 1_000],
  ['longest stall of the loop, ms', large.longestStallMs],
  ['waits for a connection that ran out', large.busyLines],
  ['CPU time of the coordinator, s', large.cpuMs / 1_000],
  ['peak memory of the coordinator, MB', large.peakMb],
  ['messages to channels', large.messages],
  ['subscribers notified', large.subscribersNotified],
];
const toRow = ([what, measured, most]) => [
  what,
  { measured: round(measured, 1), ...(most !== undefined && { 'at most': most }) },
];
console.table(Object.fromEntries(rows.map(toRow)));
for (const { topic, detail } of large.notices) console.log(`notice ${topic}: ${detail}`);
const missed = rows.filter(([, measured, most = Infinity]) => measured > most);
for (const [what] of missed) console.error(`missed: ${what}`);
process.exitCode = Number(missed.length > 0);
