// Whether memory stays flat: hours of a stack, on a quickened clock.
import { inScratch, readPids, startTarget, startUp } from './stack.mjs';
import { round } from './figures.mjs';
import { quickClock } from './quick-clock.mjs';
import { STACKS } from './system.mjs';
import { measureUsage, sum } from './usage.mjs';

const HOUR_MS = 3_600_000;

export function measureHours({ program, monitors: [monitors], stacks: [stack], hours, rate }) {
  return inScratch(async (folder, atEnd) => {
    const target = await startTarget(atEnd);
    const { env, quicken } = await quickClock(folder);
    const urls = target.urls('ours', monitors);
    const options = { program, folder, env, urls, flags: STACKS[stack], canaryPort: target.port };
    const { data, pids } = await startUp(options, atEnd);
    await quicken(rate);
    const table = {};
    for (let hour = 1; hour <= hours; hour += 1) {
      const before = await target.counts();
      const usage = Object.entries(await measureUsage(pids, HOUR_MS / rate));
      table[`hour ${hour}`] = {
        ...Object.fromEntries(usage.map(([name, { pssMb }]) => [name, round(pssMb, 0)])),
        all: round(sum(usage.map(([, { pssMb }]) => pssMb)), 0),
        probes: (await target.counts()).ours - before.ours,
      };
    }
    const after = await readPids(data);
    if (Object.values(after).some((pid) => !Object.values(pids).includes(pid))) {
      throw new Error('a process was restarted, so its memory says nothing: lower --quicken');
    }
    console.log(`\nMB of ${monitors} monitors, at ${rate} times the speed`);
    console.table(table);
    return Object.entries(table).map(([hour, { all }]) => ({ what: `MB in ${hour}`, ours: all }));
  });
}
