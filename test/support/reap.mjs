// Waits until its parent is gone, then ends the processes that name the parent's scratch folder.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';

/** A supervisor may start another process while it is being ended. */
const PASSES = 20;
const folder = process.env.TM_REAP;

function running() {
  return execFileSync('/bin/ps', ['-axww', '-o', 'pid=,args='], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.includes(`${folder}/`))
    .map((line) => Number.parseInt(line, 10));
}

await once(process.stdin.resume(), 'close');
for (let pass = 0, pids = running(); pass < PASSES && pids.length > 0; pass++, pids = running()) {
  for (const pid of pids) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // It has ended meanwhile.
    }
  }
}
rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
