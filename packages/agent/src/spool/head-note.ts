/**
 * The name that the newest spool file would have if each append renamed it. Should that file be damaged, the note still
 * shows which numbers were used. It is overwritten in place and never synced, so it may lag, but is never ahead of the disk.
 */
import { constants, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sha256Hex } from './file.ts';

const fileIn = (folder: string): string => join(folder, 'head');
const withDigest = (name: string): string => `${name} ${sha256Hex(Buffer.from(name))}\n`;

/** All notes have the same length, so the file is not truncated, which would cost a commit of the file system's journal. */
export const writeHeadNote = (folder: string, name: string): Promise<void> =>
  writeFile(fileIn(folder), withDigest(name), {
    flag: constants.O_WRONLY | constants.O_CREAT,
    mode: 0o600,
  });

/** Empty if the note is missing or damaged. */
export async function readHeadNote(folder: string): Promise<string> {
  const text = await readFile(fileIn(folder), 'utf8').catch(() => '');
  const [name = ''] = text.split(' ');
  return text === withDigest(name) ? name : '';
}
