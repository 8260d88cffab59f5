/** Measures the CPU time of a file and of the processes that it started, for the budget of the gate. The shared servers are not counted. */
import { existsSync, readFileSync } from 'node:fs';
import { afterAll } from 'vitest';

const STAT = '/proc/self/stat';
const TICK_MS = 10;

/** The sum of utime, stime, cutime and cstime; see proc_pid_stat(5). */
function readCpuMs(): number {
  const fields = readFileSync(STAT, 'utf8').split(') ').at(-1)!.split(' ');
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * TICK_MS, 0);
}

if (existsSync(STAT)) {
  const before = readCpuMs();
  // oxlint-disable-next-line no-empty-pattern -- Vitest requires the pattern.
  afterAll(({}, file) => void Object.assign(file.meta, { cpuMs: readCpuMs() - before }));
}
