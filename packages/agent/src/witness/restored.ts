/**
 * A witness on the server's machine goes back with its backup, and cannot know what it cosigned
 * afterwards. The restore marks it, and it cosigns nothing until the root has declared a gap.
 */
import { readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Count, RootFile, Strict, parserOf } from '@trustmonitor/protocol';
import type { Static } from 'typebox';
import { ensureFolder, parseDataFile } from '../data-directory.ts';
import { WITNESS_KEY_FILE } from '../identity.ts';
import { writeDurably } from '../disk.ts';
import { MEMORY_FILE } from './memory.ts';

/** The root is for a backup without a checkpoint that this witness cosigned. */
const Restored = Strict({ atMs: Count, root: RootFile });
export type Restored = Static<typeof Restored>;

const fileIn = (dataDirectory: string): string => join(dataDirectory, 'tail', 'restored.json');

/** Whether the witness in this folder is the one of a backup, and has cosigned since that was made. */
export async function hasOutlived(
  dataDirectory: string,
  backup: { readonly madeAtMs: number; readonly file: (name: string) => Buffer | undefined },
): Promise<boolean> {
  const key = await readFile(join(dataDirectory, WITNESS_KEY_FILE)).catch(() => null);
  const memory = await stat(join(dataDirectory, MEMORY_FILE)).catch(() => null);
  if (key === null || memory === null) return false;
  return backup.file(WITNESS_KEY_FILE)?.equals(key) === true && memory.mtimeMs > backup.madeAtMs;
}

/** One that outlived the backup is marked too: the log may have gone on elsewhere since it stopped. */
export async function markRestored(dataDirectory: string, restored: Restored): Promise<void> {
  const file = fileIn(dataDirectory);
  await ensureFolder(dirname(file));
  await writeDurably(file, JSON.stringify(restored));
}

/** Throws `message.malformed` if the mark is damaged. */
export function readRestored(dataDirectory: string): Promise<Restored | null> {
  const file = fileIn(dataDirectory);
  const parse = (text: string) => parserOf(Restored, 'message.malformed').parseJson(text, file);
  return parseDataFile(file, parse, {
    code: 'message.malformed',
    message: `${file} is damaged`,
    hint: 'Restore the server again.',
  });
}
