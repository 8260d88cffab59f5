/** Persistent state in a JSON file. Read and write errors are logged, never thrown. */
import { readFile } from 'node:fs/promises';
import type { Parser } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { errnoOf } from '../errors.ts';
import { writeWhole } from '../disk.ts';

export class StateFile<T> {
  readonly #path: string;
  readonly #parser: Parser<T>;
  readonly #log: Logger;
  #written = '';

  constructor(path: string, parser: Parser<T>, log: Logger) {
    this.#path = path;
    this.#parser = parser;
    this.#log = log;
  }

  /** Null if it is missing or damaged. */
  async read(): Promise<T | null> {
    const path = this.#path;
    try {
      return this.#parser.parseJson(await readFile(path, 'utf8'), path);
    } catch (error) {
      if (errnoOf(error) !== 'ENOENT')
        this.#log.error({ err: error, path }, 'cannot read saved state; starting without it');
      return null;
    }
  }

  /** Does nothing if the state is unchanged. */
  async write(state: T): Promise<void> {
    const text = JSON.stringify(state);
    try {
      if (text !== this.#written) await writeWhole(this.#path, text);
      this.#written = text;
    } catch (error) {
      this.#log.error({ err: error, path: this.#path }, 'cannot save state');
    }
  }
}
