/** Backups in a folder. */
import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { identityOf } from '@trustmonitor/locks';
import { megabytes } from '@trustmonitor/cli-base/output/words';
import { inPieces } from './in-pieces.ts';
import { giveToOwnerOf } from '../stack/owner.ts';
import { measureRoom, type Room } from './room.ts';
import type { Store } from './store.ts';

const PIECE_BYTES = 4 << 20;
const DRAFT = /\.age\.(\d+)\.partial$/;

/** `data` is the server's data folder. */
export function folderStore(folder: string, data: string): Store {
  const sharesDiskWith = async (other: string) =>
    (await stat(folder)).dev === (await stat(other)).dev;
  const give = async (path: string) => {
    if (path.startsWith(`${data}/`)) await giveToOwnerOf(data, path);
  };
  return {
    folder,
    placeOf: (name) => join(folder, name),
    async write(name, bytes, makeRoom) {
      if ((await mkdir(folder, { recursive: true, mode: 0o700 })) !== undefined) await give(folder);
      await removeDrafts(folder);
      const draft = join(folder, `${name}.${process.pid}.partial`);
      const file = await open(draft, 'wx', 0o600);
      try {
        let sizeBytes = 0;
        for await (const piece of inPieces(bytes, PIECE_BYTES)) {
          await makeRoom?.(piece.length);
          sizeBytes += piece.length;
          requireRoom(folder, await measureRoom(folder, data, piece.length), sizeBytes);
          await file.writeFile(piece);
        }
        await file.sync();
        await give(draft);
        await rename(draft, join(folder, name));
      } finally {
        await file.close();
        await rm(draft, { force: true });
      }
    },
    read: (name) => createReadStream(join(folder, name), { highWaterMark: 1 << 20 }),
    list: () => readdir(folder),
    remove: (name) => rm(join(folder, name), { force: true }),
    sharesDiskWith,
  };
}

/** Those of backups that were killed. */
async function removeDrafts(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    const pid = DRAFT.exec(name)?.[1];
    if (pid !== undefined && (await identityOf(Number(pid))) === null) {
      await rm(join(folder, name), { force: true });
    }
  }
}

/** On a disk without the data, a backup that leaves its own size free is not what fills it. */
function requireRoom(folder: string, room: Room, sizeBytes: number): void {
  const reservedBytes = Math.min(room.reservedBytes, room.holdsData ? Infinity : sizeBytes);
  if (room.freeBytes >= reservedBytes) return;
  const message = `there is no room in ${folder}: a backup must leave ${megabytes(reservedBytes)} of its disk free`;
  throw new TrustMonitorError('backup.failed', message, {
    where: folder,
    hint: 'free some space, or set TM_BACKUP_TO to another disk or to s3://BUCKET',
  });
}
