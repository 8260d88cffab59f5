/** Tells a stack that is still starting from one that does not run. */
import { isAlive, parseIdentity, type ProcessIdentity } from '@trustmonitor/locks';
import { idleClock } from '@trustmonitor/timeouts';
import { readFile } from '../file-system.ts';
import type { Settings } from '../settings.ts';
import type { StackPaths } from './paths.ts';
import { readStackFile } from './stack-file.ts';

const readHolder = async ({ lockFile }: StackPaths): Promise<ProcessIdentity | null> =>
  parseIdentity(await readFile(lockFile, 'utf8').catch(() => ''));

/** For the limit of a start: it stands still while any process of the folder's stack is working. */
export const stackIdleClock = (paths: StackPaths): (() => Promise<number>) =>
  idleClock(async () => (await readHolder(paths))?.pid);

/** Also true during a restore or a shutdown, which hold the folder in the same way. */
export async function isStackStarting(paths: StackPaths, settings: Settings): Promise<boolean> {
  const holder = await readHolder(paths);
  if (holder !== null && (await isAlive(holder))) {
    const stack = await readStackFile(paths);
    // A killed stack leaves its file behind, and in a container its successor has the same process id.
    return stack === null || (stack.birth ?? holder.birth) !== holder.birth;
  }
  // `docker run -d` returns before `up` has taken the lock.
  if (!settings.isInContainer || paths.root !== settings.dataDirectory) return false;
  const command = await readFile('/proc/1/cmdline', 'utf8').catch(() => '');
  return command.split('\0').includes('up');
}
