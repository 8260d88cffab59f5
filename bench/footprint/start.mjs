// The CPU time of `up` until its first verdict, beside another build's.
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { inScratch, startTarget, startUp } from './stack.mjs';
import { readCpuMs } from './usage.mjs';

const RUNS = 3;
/** In order, each with what is deleted before it. The temporary folder holds the compiled code. */
const STARTS = {
  'first start': ['stack', 'tmp'],
  restart: [],
  'restart without compiled code': ['tmp'],
};

export async function measureStart({ program, beside }) {
  const [ours, theirs] = [[], []];
  for (let run = 0; run < RUNS; run++) {
    ours.push(await startEachWay(program));
    if (beside !== undefined) theirs.push(await startEachWay(beside));
  }
  const median = (runs, what) =>
    runs.map((run) => run[what]).toSorted((a, b) => a - b)[Math.floor(RUNS / 2)];
  return Object.keys(ours[0]).map((what) => ({
    what,
    ours: median(ours, what),
    reference: median(theirs, what),
  }));
}

function startEachWay(program) {
  return inScratch(async (folder, atEnd) => {
    const target = await startTarget(atEnd);
    // Parsing further authorities would add the same time to every process.
    const env = { TMPDIR: join(folder, 'tmp'), NODE_EXTRA_CA_CERTS: undefined };
    const stack = { program, folder, flags: ['--no-demo'], canaryPort: target.port, env };
    const figures = {};
    for (const [name, deleted] of Object.entries(STARTS)) {
      for (const one of deleted) await rm(join(folder, one), { recursive: true, force: true });
      await mkdir(env.TMPDIR, { recursive: true });
      // A new address, so that a restart waits for a verdict of its own.
      const urls = target.urls(encodeURIComponent(name), 1);
      const cpuMs = await inScratch(async (_unused, atStop) =>
        readCpuMs((await startUp({ ...stack, urls }, atStop)).pids),
      );
      for (const [part, ms] of Object.entries(cpuMs)) {
        if (/^(coordinator|agent)/.test(part)) figures[`${name}: CPU of ${part}, ms`] = ms;
      }
    }
    return figures;
  });
}
