/** One stack, backup or restore at a time uses a data folder. */
import { LockHeld, parseIdentity, takeLock } from '@trustmonitor/locks';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { StackPaths } from './paths.ts';

/** Returns a function that unlocks the folder. Throws `stack.running`. */
export async function lockFolder({ root, lockFile }: StackPaths): Promise<() => Promise<void>> {
  try {
    return await takeLock(lockFile, { write: JSON.stringify, read: parseIdentity });
  } catch (error) {
    if (!(error instanceof LockHeld)) throw error;
    const { pid } = error;
    const [where, advice] =
      pid === null
        ? ['in another container, or on another machine', 'stop it there']
        : [
            `process ${pid}`,
            `use it as it is (\`trustmonitor status\`), stop it with \`kill ${pid}\``,
          ];
    throw new TrustMonitorError('stack.running', `a stack already runs in ${root} (${where})`, {
      where: lockFile,
      hint: `${advice}, or start another one elsewhere with --data`,
    });
  }
}
