/**
 * Bounds the backups in a folder by the free space of its disk. A reserve stays free, and on the data's disk the older
 * backups take no more than is free. So they give way as the database grows, and small ones are not lost for nothing.
 */
import { readdir, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { backupsAmong, type BackupKind } from './store.ts';

/** Where the notice `disk.filling` ends: at twice its limits. The share is only for a disk without the data. */
const RESERVE = { bytes: 540_000_000, share: 0.1 };

export interface Room {
  readonly freeBytes: number;
  readonly reservedBytes: number;
  readonly holdsData: boolean;
}

export interface BackupFile {
  readonly name: string;
  readonly bytes: number;
  /** By a wrong clock, then or now. */
  readonly isFromFuture: boolean;
}

/** As it will be once `addedBytes` are written. `data` is the server's data folder. */
export async function measureRoom(folder: string, data: string, addedBytes = 0): Promise<Room> {
  const { bavail, blocks, bsize } = await statfs(folder);
  const holdsData = (await stat(folder)).dev === (await stat(data)).dev;
  return {
    // Some network file systems report no size.
    freeBytes: blocks === 0 ? Infinity : bavail * bsize - addedBytes,
    reservedBytes: Math.min(RESERVE.bytes, holdsData ? Infinity : blocks * bsize * RESERVE.share),
    holdsData,
  };
}

/** The backups of this key that must go, oldest first. */
export async function findSurplus(
  folder: string,
  keyId: string,
  room: Room,
): Promise<BackupFile[]> {
  const files: BackupFile[] = [];
  for (const name of backupsAmong(await readdir(folder), keyId)) {
    // Another process may have deleted it.
    const found = await stat(join(folder, name)).catch(() => null);
    if (found !== null)
      files.push({ name, bytes: found.size, isFromFuture: found.mtimeMs > Date.now() + 1_000 });
  }
  return chooseSurplus(files, room);
}

/** `files` are newest first. Never the last regular one, the one from before the last upgrade, or a person's. */
export function chooseSurplus(files: readonly BackupFile[], room: Room): BackupFile[] {
  const older = new Set([
    ...allButLast(files, ['daily', 'after-change']),
    ...allButLast(files, ['before-upgrade']),
  ]);
  let olderBytes = [...older].reduce((sum, { bytes }) => sum + bytes, 0);
  let { freeBytes } = room;
  const reachableBytes =
    freeBytes + olderBytes >= room.reservedBytes ? room.reservedBytes : -Infinity;
  const surplus: BackupFile[] = [];
  for (const file of files.filter((one) => older.has(one)).toReversed()) {
    if (freeBytes >= reachableBytes && (!room.holdsData || freeBytes >= olderBytes)) break;
    surplus.push(file);
    freeBytes += file.bytes;
    olderBytes -= file.bytes;
  }
  return surplus;
}

function allButLast(files: readonly BackupFile[], kinds: readonly BackupKind[]): BackupFile[] {
  const all = files.filter(({ name }) => kinds.some((kind) => name.endsWith(`Z-${kind}.tar.age`)));
  const last = all.find(({ isFromFuture }) => !isFromFuture);
  return all.slice(1).filter((file) => file !== last);
}
