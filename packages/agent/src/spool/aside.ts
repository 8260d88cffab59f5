/** A size-limited folder for refused or damaged files, kept for troubleshooting. */
import { readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureFolder } from '../data-directory.ts';

export interface Aside {
  /** File names, oldest first. */
  readonly names: readonly string[];
  write(name: string, bytes: Uint8Array): Promise<void>;
  /** Moves a file in from the same file system. */
  take(path: string, name: string): Promise<void>;
}

/** Beyond `maxBytes`, the oldest files are deleted (names sort by age). */
export async function openAside(folder: string, maxBytes: number): Promise<Aside> {
  await ensureFolder(folder);
  const files = await listFiles(folder);
  let total = files.reduce((sum, { bytes }) => sum + bytes, 0);

  async function added(name: string): Promise<void> {
    const { size: bytes } = await stat(join(folder, name));
    files.push({ name, bytes });
    total += bytes;
    // Always keep the newest: the chain may continue from it.
    while (total > maxBytes && files.length > 1) {
      const oldest = files.shift();
      if (oldest === undefined) return;
      total -= oldest.bytes;
      await rm(join(folder, oldest.name), { force: true });
    }
  }

  return {
    get names() {
      return files.map(({ name }) => name);
    },
    async write(name, bytes) {
      await writeFile(join(folder, name), bytes, { mode: 0o600 });
      await added(name);
    },
    async take(path, name) {
      await rename(path, join(folder, name));
      await added(name);
    },
  };
}

async function listFiles(folder: string): Promise<{ name: string; bytes: number }[]> {
  const names = (await readdir(folder)).toSorted();
  return Promise.all(
    names.map(async (name) => ({ name, bytes: (await stat(join(folder, name))).size })),
  );
}
