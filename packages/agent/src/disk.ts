/** Atomic, durable file writes. */
import { open, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';

/** What a disk writes whole or not at all. PostgreSQL's control file relies on the same. */
const SECTOR_BYTES = 512;

/** A new file's name is durable only after `syncFolder`. `zeros` follow the data. */
export async function writeSynced(
  path: string,
  data: Uint8Array | string,
  zeros = 0,
): Promise<void> {
  const file = await open(path, 'w', 0o600);
  try {
    await file.writeFile(data);
    if (zeros > 0) await file.writeFile(Buffer.alloc(zeros));
    await file.datasync();
  } finally {
    await file.close();
  }
}

/**
 * Writes a temporary file, syncs it and renames it. The rename is durable only after `syncFolder`.
 * Leaves nothing behind on error.
 */
export async function writeWhole(path: string, data: Uint8Array | string): Promise<void> {
  const draft = `${path}.tmp`;
  try {
    await writeSynced(draft, data);
    await rename(draft, path);
  } catch (error) {
    await rm(draft, { force: true }).catch(() => undefined);
    throw error;
  }
}

export async function writeDurably(path: string, text: string): Promise<void> {
  await writeWhole(path, text);
  await syncFolder(dirname(path));
}

/** For JSON that changes often: while it fits a sector, it is overwritten in place, which spares two commits of the journal. */
export async function rewriteJson(path: string, value: object): Promise<void> {
  const text = JSON.stringify(value).padEnd(SECTOR_BYTES);
  const bytes = Buffer.from(text);
  const former = await stat(path).catch(() => null);
  const fits = bytes.length === SECTOR_BYTES && former?.size === SECTOR_BYTES;
  await (fits ? writeSliceSynced(path, 0, bytes) : writeDurably(path, text));
}

/** Overwrites part of a file. */
export async function writeSliceSynced(
  path: string,
  offset: number,
  data: Uint8Array,
): Promise<void> {
  const file = await open(path, 'r+');
  try {
    for (let done = 0; done < data.length;) {
      done += (await file.write(data, done, data.length - done, offset + done)).bytesWritten;
    }
    await file.datasync();
  } finally {
    await file.close();
  }
}

/** Makes the names in this folder durable. */
export async function syncFolder(folder: string): Promise<void> {
  // Windows cannot open a folder, and journals renames by itself.
  if (process.platform === 'win32') return;
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Reads up to `length` bytes at `offset`. */
export async function readSlice(path: string, offset: number, length: number): Promise<Buffer> {
  const file = await open(path, 'r');
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, offset);
    return buffer.subarray(0, bytesRead);
  } finally {
    await file.close();
  }
}
