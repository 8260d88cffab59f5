// A clock that jumps, for the processes that are started with its `env`. To them, each jump is a suspend.
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../steps.mjs';

/** A shorter jump would be slewed away as drift. */
export const SHORTEST_JUMP_MS = 61_000;

export function quickenedClock(folder, beginMs) {
  const [library, file] = [join(folder, 'clock.so'), join(folder, 'clock')];
  const source = join(ROOT, 'test/support/shifted-clock.c');
  execFileSync('gcc', ['-shared', '-fPIC', '-o', library, source, '-ldl']);
  // The seconds that are added to the wall clock, and to the uptime.
  let shift = [Math.ceil((beginMs - Date.now()) / 1_000), 0];
  const write = (flag) => writeFileSync(file, BigInt64Array.from(shift, BigInt), { flag });
  write('w');
  writeFileSync(`${file}.boot`, randomUUID());
  return {
    env: { LD_PRELOAD: library, TM_TEST_CLOCK: file },
    now: () => Date.now() + shift[0] * 1_000,
    jump(ms) {
      shift = shift.map((seconds) => seconds + Math.ceil(ms / 1_000));
      // In place, because the processes have the file mapped.
      write('r+');
    },
  };
}
