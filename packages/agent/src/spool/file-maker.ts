/**
 * Creates and removes the spool's files. One settled file is kept as a spare and written over, because a new file must
 * first be filled with zeros, which doubles the bytes written.
 */
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncFolder, writeSliceSynced, writeSynced } from '../disk.ts';

/** Also a new file until its first record is durable. A start removes it. */
const SPARE = 'spare.tmp';

export class FileMaker {
  readonly fileBytes: number;
  readonly #folder: string;
  /** Whether the spare exists. Null while a settled file may take its name. */
  #hasSpare: Promise<boolean> | null = null;
  /** The file of a failed attempt, which must be gone before its numbers are used again. */
  #failed: string | null = null;

  constructor(folder: string, fileBytes: number) {
    this.#folder = folder;
    this.fileBytes = fileBytes;
  }

  /** Makes a durable file that begins with `record`. Earlier renames in the folder become durable first. */
  async create(name: string, record: Uint8Array): Promise<void> {
    const [spare, path] = [join(this.#folder, SPARE), join(this.#folder, name)];
    const hasSpare = await (this.#hasSpare ??= Promise.resolve(false));
    try {
      if (this.#failed !== null) await rm(this.#failed, { force: true });
      await syncFolder(this.#folder);
      if (hasSpare) await writeSliceSynced(spare, 0, record);
      else await writeSynced(spare, record, this.fileBytes - record.length);
      this.#failed = path;
      await rename(spare, path);
      await syncFolder(this.#folder);
      this.#failed = null;
    } catch (error) {
      await rm(spare, { force: true }).catch(() => undefined);
      throw error;
    } finally {
      this.#hasSpare = null;
    }
  }

  /** Removes a settled file, or keeps it as the spare. */
  async discard(name: string, isReusable: boolean): Promise<void> {
    const path = join(this.#folder, name);
    if (!isReusable || this.#hasSpare !== null) return rm(path, { force: true });
    const renamed = rename(path, join(this.#folder, SPARE));
    this.#hasSpare = renamed.then(
      () => true,
      () => false,
    );
    return renamed;
  }
}
