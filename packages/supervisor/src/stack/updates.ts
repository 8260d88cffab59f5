/**
 * Gives security updates to the servers in our cache, which no package manager knows. The supervisor then restarts
 * the server, as it does after an update of the system.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { openChores, type Chores } from './chores/open.ts';
import type { Runtime } from './runtime.ts';

const HOUR_MS = 3_600_000;

/** Runs `update` an hour after the start, which it must not slow down, and then daily until the stack stops. */
export function keepUpdated(
  name: string,
  update: (chores: Chores) => Promise<void>,
  runtime: Runtime,
): void {
  const { signal, say, note, settings, paths } = runtime;
  const wait = (ms: number): Promise<boolean> =>
    pause(ms, true, { signal, ref: false }).catch(() => false);
  const run = async (): Promise<void> => {
    for (let ms = HOUR_MS; await wait(ms); ms = 24 * HOUR_MS) {
      // The stack's stop waits for an update, which would otherwise leave its download behind.
      const { chores, close } = openChores({ settings, paths, terminal: { say: note } });
      await update(chores)
        .finally(close)
        .catch((error: unknown) => {
          say(
            `${name} cannot be updated; trying again in a day`,
            (error as Error).message.split('\n'),
          );
        });
    }
  };
  void run();
}
