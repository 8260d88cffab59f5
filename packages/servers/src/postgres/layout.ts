import { randomBytes } from 'node:crypto';
import { chmod, chown, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureWritableFolder, writePrivateFile } from '../folders.ts';
import type { Identity } from './identity.ts';

export type Layout = ReturnType<typeof layoutOf>;

export function layoutOf(folder: string) {
  return {
    folder,
    /** PGDATA. */
    data: join(folder, 'data'),
    passwordFile: join(folder, 'superuser.password'),
    logFile: join(folder, 'postgres.log'),
    recordFile: join(folder, 'postgres.pid.json'),
  };
}

/** Creates the folder so that the server's user can traverse but not list it. */
export async function prepareFolder({ folder }: Layout, identity: Identity): Promise<void> {
  await ensureWritableFolder(folder, 0o700);
  if (identity.uid !== undefined) await chmod(folder, 0o711);
}

/** Generated on the first start: 192 random bits, URL-safe. */
export async function superuserPassword(layout: Layout, identity: Identity): Promise<string> {
  const existing = await readFile(layout.passwordFile, 'utf8').catch(() => '');
  if (existing.trim() !== '') return existing.trim();
  const password = randomBytes(24).toString('base64url');
  await writePrivateFile(layout.passwordFile, `${password}\n`);
  await giveTo(identity, layout.passwordFile); // initdb reads it, as that user.
  return password;
}

/** Makes the server's user the owner, if that is not the current user. */
export async function giveTo({ uid, gid }: Identity, path: string): Promise<void> {
  if (uid !== undefined && gid !== undefined) await chown(path, uid, gid);
}
