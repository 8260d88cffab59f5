/** Backups in a folder. */
import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, rename, rm, stat, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { identityOf } from '@trustmonitor/locks';
import type { Bytes } from './archive.ts';
import { inPieces } from './in-pieces.ts';
import { giveToOwnerOf } from './owner.ts';
import type { Store } from './store.ts';

const PIECE_BYTES = 4 << 20;
/** Left free on the database's disk: a backup must not be what stops the server. */
const RESERVED_BYTES = 512_000_000;
const DRAFT = /\.age\.(\d+)\.partial$/;

/** `data` is the server's data folder. */
export function folderStore(folder: string, data: string): Store {
  const sharesDiskWith = async (other: string) =>
    (await stat(folder)).dev === (await stat(other)).dev;
  const give = async (path: string) => {
    if (path.startsWith(`${data}/`)) await giveToOwnerOf(data, path);
  };
  return {
    placeOf: (name) => join(folder, name),
    async write(name, bytes) {
      if ((await mkdir(folder, { recursive: true, mode: 0o700 })) !== undefined) await give(folder);
      await removeDrafts(folder);
      const draft = join(folder, `${name}.${process.pid}.partial`);
      const pieces = inPieces(bytes, PIECE_BYTES);
      const file = await open(draft, 'wx', 0o600);
      try {
        await writeFile(file, (await sharesDiskWith(data)) ? whileRoom(pieces, folder) : pieces);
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

async function* whileRoom(pieces: Bytes, folder: string): Bytes {
  for await (const piece of pieces) {
    const { bavail, bsize } = await statfs(folder);
    if (bavail * bsize < RESERVED_BYTES) {
      throw new TrustMonitorError('backup.failed', 'it would fill the disk of the server’s data', {
        where: folder,
        hint: 'free some space, or set TM_BACKUP_TO to another disk or to s3://BUCKET',
      });
    }
    yield piece;
  }
}
