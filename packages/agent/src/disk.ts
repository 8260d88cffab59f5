/** Atomic, durable file writes. */
import { open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';

/** A new file's name is durable only after `syncFolder`. */
export async function writeSynced(path: string, data: Uint8Array | string): Promise<void> {
  const file = await open(path, 'w', 0o600);
  try {
    await file.writeFile(data);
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
