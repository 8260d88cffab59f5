/**
 * Looks for new versions of the key ring that others have stored (another replica, or the API), and
 * for a new report key on disk. Keeps the ring's file beside the process equal to what is in force,
 * where it may be written.
 */
import { rename, writeFile } from 'node:fs/promises';
import type { ReportKey } from '../evidence/report-key.ts';
import type { KeyRings } from './keyrings.ts';
import type { TaskParts } from '../lease/periodic-task.ts';

/** How long a revoked agent's votes may go on to be counted by a replica that did not revoke it. */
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
  /** What was last logged of the report key. */
  #reported = '';

  constructor(parts: KeyRingKeeperParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#timer = setInterval(() => void this.#look(), EVERY_MS);
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
  }

  async #look(): Promise<void> {
    this.#lookForReportKey();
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

  #lookForReportKey(): void {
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

  /** A folder that may only be read is no fault: the database has the versions, too. */
  async #write(text: string): Promise<void> {
    const draft = `${this.#parts.file}.${process.pid}.tmp`;
    try {
      await writeFile(draft, `${text}\n`, { mode: 0o644 });
      await rename(draft, this.#parts.file);
    } catch (error) {
      this.#parts.log.warn(
        { err: error, file: this.#parts.file },
        'the key ring file stays as it was',
      );
    }
  }
}
