/** File helpers for the data folder, with actionable errors. */
import { adviseOnAccess } from '@trustmonitor/locks';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { existsSync } from 'node:fs';
import { mkdir, open, readFile, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';

export async function readIfExists(path: string): Promise<string | null> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw new TrustMonitorError('data.unwritable', `${path} cannot be read`, {
      where: path,
      hint: adviseOnAccess(error) ?? `check who owns ${dirname(path)} and its files`,
      cause: error,
    });
  }
}

/** Node's recursive mkdir hangs below /proc, where it gets ENOENT although the parent exists. */
async function makeFolder(path: string): Promise<void> {
  const parent = dirname(path);
  if (parent !== path && !(await isFolder(parent))) await makeFolder(parent);
  try {
    await mkdir(path, { mode: 0o700 });
  } catch (error) {
    if (!(await isFolder(path))) throw error;
  }
}

async function isFolder(path: string): Promise<boolean> {
  return (await stat(path).catch(() => null))?.isDirectory() ?? false;
}

/** Creates a folder that only this user can access. Throws `data.unwritable`. */
export async function ensurePrivateFolder(path: string): Promise<void> {
  try {
    await makeFolder(path);
    await probeWrite(path);
  } catch (cause) {
    const code = (cause as NodeJS.ErrnoException).code;
    const why = code === 'ENOTDIR' || code === 'EEXIST' ? 'there is a file in its place' : code;
    throw new TrustMonitorError(
      'data.unwritable',
      `the data folder ${path} cannot be written: ${why ?? String(cause)}`,
      {
        where: path,
        hint: `${adviseOnAccess(cause) ?? 'make it a folder that this user can write'}, or choose another with --data (TM_DATA_DIR)`,
        cause,
      },
    );
  }
}

/** A data folder holds keys, which `git add` must not take. The root of a repository is left to its owner. */
export async function hideFromGit(folder: string): Promise<void> {
  const file = join(folder, '.gitignore');
  if (!existsSync(file) && !existsSync(join(folder, '.git')))
    await writeAtomically(file, '*\n', 0o600);
}

/** Writes a file, since permission bits do not reveal a read-only or full file system. */
async function probeWrite(folder: string): Promise<void> {
  const probe = `${folder}/.probe.${process.pid}`;
  const file = await open(probe, 'w', 0o600);
  await file.close();
  await rm(probe, { force: true });
}

/** Syncs the content to disk before the rename. */
export async function writeAtomically(
  path: string,
  content: string | Uint8Array,
  mode: number,
): Promise<void> {
  const draft = `${path}.${process.pid}.new`;
  const file = await open(draft, 'w', mode);
  try {
    await file.writeFile(content);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(draft, path);
}

/** The secret in a file, which is created with mode 0600 on first use. */
export async function ensureSecretFile(
  path: string,
  make: () => string | Promise<string>,
): Promise<string> {
  const known = await readIfExists(path);
  if (known !== null) return known.trim();
  const secret = (await make()).trim();
  await writeAtomically(path, `${secret}\n`, 0o600);
  return secret;
}
