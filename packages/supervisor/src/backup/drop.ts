/** Deletes the backups that their disk has no room for, and says so. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { recordBackup } from '@trustmonitor/coordinator/backups';
import { readKeyId } from '../stack/backup-key-id.ts';
import { withDatabase, type Installation } from './installation.ts';
import { findSurplus, measureRoom } from './room.ts';

interface Dropper {
  readonly installation: Installation;
  readonly databaseUrl?: string;
  readonly note: (line: string) => void;
}

/** Also makes room for `addedBytes`. It deletes first, because a full disk may have stopped the database. */
export async function dropSurplus(
  folder: string,
  { installation, databaseUrl, note }: Dropper,
  addedBytes = 0,
): Promise<void> {
  const { paths } = installation;
  const room = await measureRoom(folder, paths.root, addedBytes);
  const surplus = await findSurplus(folder, await readKeyId(paths), room);
  if (surplus.length === 0) return;
  for (const { name } of surplus) {
    await rm(join(folder, name), { force: true });
    note(`Deleted ${join(folder, name)} early, because its disk is short of space.`);
  }
  const record = (url: string) => recordBackup(url, { type: 'dropped', folder });
  await (databaseUrl === undefined ? withDatabase(installation, record) : record(databaseUrl));
}
