/**
 * Polls for new key ring versions in the database, and for a new report key on disk. Keeps the key
 * ring file current if it is writable.
 */
import { rename, writeFile } from 'node:fs/promises';
import type { ReportKey } from '../evidence/report-key.ts';
import type { KeyRings } from './keyrings.ts';
import type { TaskParts } from '../lease/periodic-task.ts';

/** Bounds how long other coordinators keep counting a revoked agent's votes. */
const EVERY_MS = 1_000;

interface KeyRingKeeperParts extends TaskParts {
  readonly keyRings: KeyRings;
  readonly file: string;
  readonly reportKey: Pick<ReportKey, 'refresh' | 'state'>;
}

export class KeyRingKeeper {
  readonly #parts: KeyRingKeeperParts;
  #timer: NodeJS.Timeout | null = null;
  /** The version that the file holds, as far as we know. */
  #written = 0;
  /** The last logged state of the report key. */
  #reported = '';

  constructor(parts: KeyRingKeeperParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#timer = setInterval(() => void this.#poll(), EVERY_MS);
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
  }

  async #poll(): Promise<void> {
    this.#reloadReportKey();
    try {
      await this.#parts.keyRings.refresh(this.#parts.database);
      const { ring, envelopes } = this.#parts.keyRings.current;
      if (ring.version === this.#written) return;
      this.#written = ring.version;
      this.#parts.log.info({ version: ring.version }, 'key ring in force');
      await this.#write(JSON.stringify(envelopes));
    } catch (error) {
      this.#parts.log.warn({ err: error }, 'new key ring versions cannot be read');
    }
  }

  #reloadReportKey(): void {
    try {
      this.#parts.reportKey.refresh();
    } catch (error) {
      this.#parts.log.warn({ err: error }, 'the new report key cannot be read');
    }
    const state = this.#parts.reportKey.state();
    const reported = JSON.stringify(state);
    if (reported === this.#reported) return;
    this.#reported = reported;
    if (state.kid === null)
      this.#parts.log.error(state, 'no report key is in force: records go unsigned');
    else this.#parts.log.info(state, 'report key in use');
  }

  /** A read-only folder is fine: the database also has all versions. */
  async #write(text: string): Promise<void> {
    const draft = `${this.#parts.file}.${process.pid}.tmp`;
    try {
      await writeFile(draft, `${text}\n`, { mode: 0o644 });
      await rename(draft, this.#parts.file);
    } catch (error) {
      this.#parts.log.warn(
        { err: error, file: this.#parts.file },
        'cannot update the key ring file',
      );
    }
  }
}
