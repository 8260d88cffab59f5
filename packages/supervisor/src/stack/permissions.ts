/** Repairs a data folder after `chmod -R 777`, a common advice for a NAS. Our keys and PostgreSQL refuse to start with that. */
import { chmod, lstat, readdir } from 'node:fs/promises';
import { join, relative } from 'node:path';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { quoted } from '@trustmonitor/cli-base/quoted';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Note } from './steps.ts';

const OTHERS = 0o077;

/** Throws `key.invalid` if that is not allowed, naming all files and one command. */
export async function makeKeysPrivate(paths: StackPaths, note: Note): Promise<void> {
  const open = await findOpenSecrets(paths);
  if (open.length === 0) return;
  await closeToOthers(paths.root, paths);
  const left = await findOpenSecrets(paths);
  const list = (files: string[]) => files.map((file) => relative(paths.root, file)).join(', ');
  if (left.length === 0) {
    note(`other users could read ${list(open)}; the data folder is private again`);
    note('if you do not trust all users of this machine, rotate the keys (docs/keys.md)');
    return;
  }
  const [owner, folder] = [process.getuid?.() ?? 0, quoted(paths.root)];
  throw new TrustMonitorError('key.invalid', `other users can read ${list(left)}`, {
    where: paths.root,
    hint: `as root, run: chown -R ${owner} ${folder} && chmod -R go= ${folder}`,
  });
}

async function findOpenSecrets(paths: StackPaths): Promise<string[]> {
  const keys = await readdir(paths.keysFolder).catch(() => []);
  const files = [paths.adminTokenFile, paths.secretKeyFile, paths.backupKeyFile];
  const open: string[] = [];
  for (const file of [...files, ...keys.map((name) => join(paths.keysFolder, name))]) {
    const found = await lstat(file).catch(() => null);
    if (found?.isFile() !== true) continue;
    // As for every key file, root may let a group read: mounted secrets come that way.
    if ((found.mode & (found.uid === 0 ? 0o037 : OTHERS)) !== 0) open.push(file);
  }
  return open;
}

/** Follows no link. What it may not change stays as it is. */
async function closeToOthers(path: string, paths: StackPaths): Promise<void> {
  const found = await lstat(path).catch(() => null);
  if (found === null || found.isSymbolicLink()) return;
  const isPublic = [paths.rootFile, paths.keyringFile, paths.natsTrustFile].includes(path);
  await chmod(path, isPublic ? 0o644 : found.mode & 0o700).catch(() => undefined);
  if (!found.isDirectory()) return;
  for (const name of await readdir(path).catch(() => []))
    await closeToOthers(join(path, name), paths);
}
