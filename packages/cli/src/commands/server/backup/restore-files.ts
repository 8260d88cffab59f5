/** Puts a backup's files and its loaded database in place. What was there is moved, never deleted. */
import { existsSync } from 'node:fs';
import { copyFile, cp, lstat, mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { stopOrphanedPostgres } from '@trustmonitor/servers';
import { writeDatabaseState } from '@trustmonitor/supervisor/stack/database-state';
import { writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import type { Entry } from '@trustmonitor/supervisor/backup/archive';
import type { Installation } from '@trustmonitor/supervisor/backup/installation';
import { isToRestore, markAgents, newerAgents } from './restore-agents.ts';
import { stagingOf } from './restore-database.ts';
import type { Backup } from '@trustmonitor/supervisor/backup/source';

/** They belong to the machine. The key stays too, for a restore that is interrupted. */
const STAYS =
  /^(\.gitignore|backups|backup\.key|logs|server\.log|nats|run|restoring|replaced-.*|stack\.lock|database\.state|lost\+found)$/;

/** `others` are named by their full paths. Leaves the state `restoring`. */
export async function swapFiles(
  backup: Backup,
  target: Installation,
  others: readonly Entry[],
  note: (line: string) => void,
): Promise<void> {
  const { places, paths, environment } = target;
  await writeDatabaseState(paths, 'restoring');
  await stopOrphanedPostgres(paths.postgresFolder, note);
  const newer = await newerAgents(backup, paths);
  const aside = await moveAside(target, newer);
  const inData = backup.files
    .filter(({ name }) => name.startsWith('data/'))
    .map((entry) => ({ ...entry, name: join(paths.root, entry.name.slice('data/'.length)) }))
    .filter(({ name }) => isToRestore(name, paths, newer));
  for (const { name, body, mode = 0o600 } of [...inData, ...others]) {
    const folderMode = name.startsWith(`${paths.root}/`) ? 0o700 : 0o755;
    await mkdir(dirname(name), { recursive: true, mode: folderMode });
    await writeAtomically(name, body, mode);
  }
  await markAgents(paths);
  for (const folder of newer)
    note(`Keeping ${basename(folder)}, which has witnessed more than the backup holds.`);
  const staging = stagingOf(paths);
  if (!environment['DATABASE_URL']) await rename(staging.postgresFolder, paths.postgresFolder);
  await rm(staging.root, { recursive: true, force: true });
  if (places !== null) await writeAtomically(paths.rootKeyNoteFile, places.rootKey, 0o644);
  if (aside === null) return;
  // A server's backup has no root key, and this may be its only copy.
  const { rootKeyFile } = pathsOf(aside);
  if (existsSync(rootKeyFile) && !existsSync(paths.rootKeyFile)) {
    await copyFile(rootKeyFile, paths.rootKeyFile);
  }
  note(`What was here is kept in ${aside}. Delete it when all is well.`);
}

/** What a restore would move out of the way. */
export async function namesToMove(folder: string): Promise<string[]> {
  return existsSync(folder) ? (await readdir(folder)).filter((name) => !STAYS.test(name)) : [];
}

/** Returns the folder, or null if there was nothing to move. `staying` are agents' folders, which are copied. */
async function moveAside(
  { places, paths }: Installation,
  staying: readonly string[],
): Promise<string | null> {
  const names = await namesToMove(paths.root);
  if (names.length === 0) return null;
  const day = new Date().toISOString().slice(0, 10);
  const aside = await mkdtemp(join(paths.root, `replaced-${day}-`));
  for (const file of [paths.backupKeyFile, places?.settings, places?.authorities]) {
    if (file !== undefined && existsSync(file)) await copyFile(file, join(aside, basename(file)));
  }
  async function move(from: string, to: string): Promise<void> {
    if (staying.includes(from)) return cp(from, to, { recursive: true, filter: isNoSocket });
    if (!staying.some((folder) => dirname(folder) === from)) return rename(from, to);
    await mkdir(to, { mode: 0o700 });
    for (const name of await readdir(from)) await move(join(from, name), join(to, name));
  }
  for (const name of names) await move(join(paths.root, name), join(aside, name));
  return aside;
}

const isNoSocket = async (path: string): Promise<boolean> => !(await lstat(path)).isSocket();
