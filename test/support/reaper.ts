/** Ends what a test has installed, which runs detached, even if the test is interrupted or killed. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';

/** When this process ends, so does every process that runs from the scratch folder. */
export function reapAtExit(folder: string): void {
  const reaper = spawn(process.execPath, [join(import.meta.dirname, 'reap.mjs')], {
    env: { TM_REAP: folder },
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  reaper.unref();
  (reaper.stdin as unknown as { unref(): void }).unref();
}
