/**
 * A spool file before it has its name. It is made durable as a draft, so that its rename needs no sync:
 * a file system's journal then commits once for each file, not twice.
 */
import { open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncFolder } from '../disk.ts';
import { decodeFile, fileName } from './file.ts';

const NAME = /^\d+\.tmp$/;

/** Another attempt at the same numbers replaces the draft of the one before. */
export const draftName = (firstSeq: number): string => `${firstSeq}.tmp`;

/** A whole draft may have been published, so it gets its name. Other temporary files are removed. */
export async function recoverDrafts(folder: string): Promise<void> {
  for (const name of (await readdir(folder)).filter((one) => one.endsWith('.tmp'))) {
    const path = join(folder, name);
    const content = NAME.test(name) ? decodeFile(await readFile(path)) : null;
    if (content === null) {
      await rm(path, { force: true });
      continue;
    }
    // Its writer may have been killed before the sync.
    const file = await open(path, 'r+');
    await file.datasync().finally(() => file.close());
    await rename(path, join(folder, fileName(content.entries)));
    await syncFolder(folder);
  }
}
