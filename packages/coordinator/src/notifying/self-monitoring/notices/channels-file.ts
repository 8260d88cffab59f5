/** A copy of the channels that get notices, for a time without a coordinator or a database. Secrets stay sealed. */
import { readFile, rename, writeFile } from 'node:fs/promises';
import type { Logger } from 'pino';
import type { StoredChannel } from '../../../platform/store/channels.ts';

export class ChannelsFile {
  readonly #path: string;
  readonly #log: Logger;
  #written: string | null = null;
  #hasFailed = false;

  constructor(path: string, log: Logger) {
    this.#path = path;
    this.#log = log;
  }

  /**
   * Writes them if they have changed. Never rejects for the file's sake. An empty list may only mean that they are not
   * read yet, so `reread` has the last word on it.
   */
  async keep(
    known: readonly StoredChannel[],
    reread: () => Promise<readonly StoredChannel[]>,
  ): Promise<void> {
    if (JSON.stringify(known) === this.#written) return;
    const text = JSON.stringify(known.length > 0 ? known : await reread());
    try {
      await writeFile(`${this.#path}.new`, text, { mode: 0o600, flush: true });
      await rename(`${this.#path}.new`, this.#path);
      this.#written = text;
      this.#hasFailed = false;
    } catch (err) {
      if (!this.#hasFailed)
        this.#log.warn({ err }, 'cannot write TM_CHANNELS_FILE: a crash may go unnotified');
      this.#hasFailed = true;
    }
  }
}

/** Empty if no coordinator has written it yet. */
export async function readChannelsFile(path: string): Promise<StoredChannel[]> {
  try {
    return JSON.parse(await readFile(path, 'utf8')) as StoredChannel[];
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
