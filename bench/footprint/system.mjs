// Everything that `up` starts, beside Prometheus with blackbox_exporter on the same service in the same window.
import { execFileSync } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { startReference } from '../reference/prometheus.mjs';
import { inScratch, startTarget, startUp } from './stack.mjs';
import { measureUsage, sum, writtenBytes } from './usage.mjs';

const INTERVAL_MS = 30_000;
const DAY_MS = 86_400_000;

export const STACKS = { 'one-agent': ['--no-demo'], demo: [] };

/** The most that is wanted, by number of monitors. */
const WANTED = {
  100: { cpuRatio: 2, memoryMb: 220, gbPerDay: 1 },
  1_000: { cpuRatio: 0.6, memoryMb: 300, kbPerRound: 1.5 },
  10_000: { cpuRatio: 0.7 },
};

/** Prints the processes, and returns the rows of the summary. */
export async function measureSystem(stack, monitors, options) {
  const { ours, theirs, written } = await run(stack, monitors, options);
  const gbPerDay = (written * DAY_MS) / options.windowMs / 1e9;
  const title = `${monitors} monitors, ${['up', ...STACKS[stack]].join(' ')}`;
  console.log(`\n${title}: ${ours.probes} probes; the reference made ${theirs?.probes ?? 'none'}`);
  const lines = {
    ...ours.processes,
    all: ours.all,
    ...(theirs && { ...theirs.processes, reference: theirs.all }),
  };
  const cells = (usage) => ({
    'CPU, s': round(usage.cpuMs / 1_000, 2),
    'PSS, MB': round(usage.pssMb, 0),
  });
  console.table(Object.fromEntries(Object.entries(lines).map(([name, one]) => [name, cells(one)])));
  const wanted = WANTED[monitors] ?? {};
  const row = (what, read, most) => ({
    what: `${what}, ${title}`,
    ours: round(read(ours.all), 2),
    reference: theirs && round(read(theirs.all), 2),
    wanted: most,
  });
  return [
    row('CPU in s', ({ cpuMs }) => cpuMs / 1_000, wanted.cpuRatio && `ratio ${wanted.cpuRatio}`),
    row('memory in MB', ({ pssMb }) => Math.round(pssMb), wanted.memoryMb),
    { what: `GB written a day, ${title}`, ours: round(gbPerDay, 2), wanted: wanted.gbPerDay },
    {
      what: `kB written a round, ${title}`,
      ours: round(written / ours.probes / 1e3, 2),
      wanted: wanted.kbPerRound,
    },
  ];
}

export const round = (value, digits) => Number(value.toFixed(digits));

function run(stack, monitors, { program, warmUpMs, windowMs }) {
  return inScratch(async (folder, atEnd) => {
    const target = await startTarget(atEnd);
    const reference = await startReference(folder, target.urls('theirs', monitors), INTERVAL_MS);
    atEnd(() => reference?.stop());
    const urls = target.urls('ours', monitors);
    const flags = STACKS[stack];
    const up = await startUp({ program, folder, flags, urls, canaryPort: target.port }, atEnd);
    await Promise.all([pause(warmUpMs), reference?.untilAllScraped()]);
    // Otherwise the files of the start are written during the window.
    execFileSync('sync', ['--file-system', folder]);
    const [before, writtenBefore] = [await target.counts(), writtenBytes(folder)];
    const [ours, theirs] = await Promise.all([
      measureUsage(up.pids, windowMs),
      reference && measureUsage(reference.pids, windowMs),
    ]);
    const [after, written] = [await target.counts(), writtenBytes(folder) - writtenBefore];
    const side = (processes, caller) => ({
      processes,
      all: total(Object.values(processes)),
      probes: after[caller] - before[caller],
    });
    return { ours: side(ours, 'ours'), theirs: theirs && side(theirs, 'theirs'), written };
  });
}

function total(usages) {
  const fields = Object.keys(usages[0]);
  return Object.fromEntries(fields.map((name) => [name, sum(usages.map((one) => one[name]))]));
}
