/** One stack per data folder. */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { StackPaths } from './paths.ts';
import { identityOf, isAlive, parseIdentity } from './process-identity.ts';

/** Returns a function that unlocks the folder. Takes over a stale lock. Throws `stack.running`. */
export async function lockFolder(paths: StackPaths): Promise<() => Promise<void>> {
  const mine = JSON.stringify(await identityOf(process.pid));
  for (;;) {
    try {
      await writeFile(paths.lockFile, mine, { flag: 'wx', mode: 0o600 });
      return () => rm(paths.lockFile, { force: true });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    const holder = parseIdentity(await readFile(paths.lockFile, 'utf8').catch(() => ''));
    if (holder !== null && (await isAlive(holder))) {
      throw new TrustMonitorError(
        'stack.running',
        `a stack already runs in ${paths.root} (process ${holder.pid})`,
        {
          where: paths.lockFile,
          hint:
            `use it as it is (\`trustmonitor status\`), stop it with \`kill ${holder.pid}\`, ` +
            'or start another one elsewhere with --data',
        },
      );
    }
    await rm(paths.lockFile, { force: true });
  }
}
