/** The log file that a child process appends to. An overlong one becomes `<path>.1`: two files are kept. */
import { copyFile, open, readFile, stat, truncate, type FileHandle } from 'node:fs/promises';

const LIMIT_BYTES = 10 * 1024 * 1024;
const CHECK_EVERY_MS = 5_000;

export class LogFile {
  readonly #path: string;
  #startsAt = 0;

  constructor(path: string) {
    this.#path = path;
  }

  /** The byte at which this run's output begins. */
  get startsAt(): number {
    return this.#startsAt;
  }

  async open(): Promise<FileHandle> {
    await this.#rotate();
    const handle = await open(this.#path, 'a', 0o600);
    this.#startsAt = (await handle.stat()).size;
    return handle;
  }

  /** This run's output since the last rotation. */
  async read(): Promise<string> {
    return (await readFile(this.#path)).subarray(this.#startsAt).toString('utf8');
  }

  /** Never rejects. */
  async rotateUntil(exited: Promise<unknown>): Promise<void> {
    let rotating = Promise.resolve();
    // Chained, since a second copy during a slow one would overwrite it.
    const timer = setInterval(() => {
      rotating = rotating.then(() => this.#rotate());
    }, CHECK_EVERY_MS).unref();
    await exited;
    clearInterval(timer);
  }

  /** As logrotate's `copytruncate`, since the process keeps the file open: lines written during the copy can be lost. */
  async #rotate(): Promise<void> {
    try {
      if ((await stat(this.#path)).size <= LIMIT_BYTES) return;
      await copyFile(this.#path, `${this.#path}.1`);
      await truncate(this.#path);
      this.#startsAt = 0;
    } catch {
      // No log yet, or no room for the copy: neither is a reason to stop the process.
    }
  }
}
