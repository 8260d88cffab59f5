/** Stops the processes left behind by a killed stack. */
import { readFile, readdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { isAlive, parseIdentity, terminate } from './process-identity.ts';

const GRACE_MS = 10_000;

export async function stopOrphans(
  recordsFolder: string,
  note: (line: string) => void,
): Promise<void> {
  const names = await readdir(recordsFolder).catch(() => []);
  await Promise.all(names.map((name) => settle(join(recordsFolder, name), note)));
}

async function settle(recordFile: string, note: (line: string) => void): Promise<void> {
  const identity = parseIdentity(await readFile(recordFile, 'utf8').catch(() => ''));
  if (identity !== null && (await isAlive(identity))) {
    const name = basename(recordFile, '.json');
    note(`stopping ${name} (process ${identity.pid}), left behind by a stack that was killed`);
    // Another user's process cannot be signalled.
    await terminate(identity, GRACE_MS).catch(() => undefined);
  }
  await rm(recordFile, { force: true });
}
