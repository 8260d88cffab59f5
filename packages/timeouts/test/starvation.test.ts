import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

/** A limit of one second after each 200 ms of CPU time. The state is a process's own, and a busy machine must not count. */
async function listLimits(slowdowns: number[]): Promise<unknown> {
  const script = `
    import { stretchIfStarved } from '${new URL('../src/index.ts', import.meta.url).href}';
    let [awakeMs, cpuMs] = [0, 0];
    process.uptime = () => (awakeMs + performance.nodeTiming.idleTime) / 1000;
    process.cpuUsage = () => ({ user: cpuMs * 1000, system: 0 });
    console.log(JSON.stringify([${slowdowns.join()}].map((slowdown) => {
      cpuMs += 200;
      awakeMs += 200 * slowdown + 1;
      return stretchIfStarved(1000);
    })));`;
  const { stdout } = await promisify(execFile)(process.execPath, [
    '--input-type=module',
    '-e',
    script,
  ]);
  return JSON.parse(stdout);
}

test.each([
  ['a busy machine changes no limit', [1, 10, 10], [1_000, 1_000, 1_000]],
  ['one stall changes no limit', [1, 300, 1], [1_000, 1_000, 1_000]],
  ['a limit is longer while starvation lasts', [1, 20, 20, 1], [1_000, 1_000, 10_000, 1_000]],
  ['a starved start has long limits at once, but not endless ones', [500], [20_000]],
])('%s', async (_name, slowdowns, limits) => {
  expect(await listLimits(slowdowns)).toEqual(limits);
});
