/** What a start finds in the spool's folder, perhaps after a crash or a power cut. */
import { open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from 'pino';
import { syncFolder } from '../disk.ts';
import type { Aside } from './aside.ts';
import { decodeFile, nameFile, parseName, type ChainHead, type SpoolEntry } from './file.ts';
import { readHeadNote } from './head-note.ts';

interface FoundFile {
  readonly name: string;
  readonly entries: readonly SpoolEntry[];
}

/** A new file of a release up to 0.11.0, whose rename a power cut has undone. */
const DRAFT = /^\d+\.tmp$/;

/** The files, oldest first, and the end of the chain. */
export async function recoverFiles(
  folder: string,
  damaged: Aside,
  log: Logger,
): Promise<{ files: FoundFile[]; head: ChainHead | null }> {
  await recoverDrafts(folder);
  const noted = await readHeadNote(folder);
  await recoverLastRecords(folder, damaged, noted);
  const names = (await readdir(folder)).toSorted();
  const files: FoundFile[] = [];
  for (const name of names) {
    const entries = await readEntries(folder, name, damaged, log);
    if (entries.length > 0) files.push({ name, entries });
  }
  // A damaged file's numbers were used, so the chain continues after them.
  return { files, head: parseName(findNewest([...names, ...damaged.names, noted])) };
}

/** A whole draft may have been published, so it gets its name. Other temporary files are removed. */
async function recoverDrafts(folder: string): Promise<void> {
  for (const name of (await readdir(folder)).filter((one) => one.endsWith('.tmp'))) {
    const entries = DRAFT.test(name) ? decodeFile(await readFile(join(folder, name))) : [];
    if (entries.length === 0) await rm(join(folder, name), { force: true });
    else await renameDurably(folder, name, nameFile(entries));
  }
}

/** So may the whole records that the newest file's name does not cover yet, and damaged ones that were `noted`. */
async function recoverLastRecords(folder: string, damaged: Aside, noted: string): Promise<void> {
  const names = await readdir(folder);
  const name = findNewest([...names, ...damaged.names]);
  const named = parseName(name);
  if (named === null || !names.includes(name)) return;
  const later = decodeFile(await readFile(join(folder, name))).filter(({ seq }) => seq > named.seq);
  const fullName = findNewest([
    later.length > 0 ? nameFile(later, named.firstSeq) : name,
    parseName(noted)?.firstSeq === named.firstSeq ? noted : name,
  ]);
  if (fullName !== name) await renameDurably(folder, name, fullName);
}

/**
 * Records beyond the name are failed attempts, whose numbers were used again in the next file. Those before it are left
 * from the file's earlier use.
 */
async function readEntries(
  folder: string,
  name: string,
  damaged: Aside,
  log: Logger,
): Promise<SpoolEntry[]> {
  const named = parseName(name);
  if (named === null) return [];
  const bytes = await readFile(join(folder, name));
  const entries = decodeFile(bytes).filter(({ seq }) => seq >= named.firstSeq && seq <= named.seq);
  const lostBatches = named.seq - named.firstSeq + 1 - entries.length;
  if (lostBatches > 0) log.error({ file: name, lostBatches }, 'spool file is damaged');
  if (entries.length === 0) await damaged.take(join(folder, name), name);
  return entries;
}

/** Names sort by number. Empty if none is a spool file's. */
function findNewest(names: readonly string[]): string {
  return names.toSorted().findLast((name) => parseName(name) !== null) ?? '';
}

async function renameDurably(folder: string, from: string, to: string): Promise<void> {
  // Its writer may have been killed before the sync.
  const file = await open(join(folder, from), 'r+');
  await file.datasync().finally(() => file.close());
  await rename(join(folder, from), join(folder, to));
  await syncFolder(folder);
}
