import { lchown, stat } from 'node:fs/promises';

/** What root writes into a server's data folder must belong to the user that the server runs as. */
export async function giveToOwnerOf(folder: string, path: string): Promise<void> {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = await stat(folder);
  // Network and FAT file systems refuse it, and do not need it.
  if (uid !== 0) await lchown(path, uid, gid).catch(() => undefined);
}
