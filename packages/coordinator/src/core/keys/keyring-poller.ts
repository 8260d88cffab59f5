/**
 * Polls for new key ring versions in the database, and for a new report key on disk. Keeps the key
 * ring file current if it is writable.
 */
import { shrinkRings, type TrustedKeyRing } from '@trustmonitor/evidence';
import { finishesWithin } from '@trustmonitor/timeouts';
import { rename, writeFile } from 'node:fs/promises';
import type { ReportKey } from './report-key.ts';
import type { KeyRings } from './keyrings.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { polled } from '../../platform/store/has-rows.ts';
import { followPrivateRegions } from '../../platform/store/private-regions.ts';
import { BEAT_MS } from '../../platform/runtime/tick.ts';
import { writeRingList } from './ring-list.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

/** A connection that fails silently hangs for half a minute. The next poll then uses another. */
const POLL_LIMIT_MS = 1_000;

interface KeyRingPollerDeps extends TaskDeps, CalmDeps {
  readonly keyRings: KeyRings;
  readonly file: string;
  readonly reportKey: Pick<ReportKey, 'refresh' | 'state'>;
}

export class KeyRingPoller extends BackgroundJob<KeyRingPollerDeps> {
  protected readonly plan = {
    name: 'read-key-ring',
    failure: 'new key ring versions cannot be read',
    /** Bounds how long other coordinators keep counting a revoked agent's votes. */
    everyMs: 1_000,
    rest: this.deps.calm.rest(BEAT_MS, ONLY_SETTINGS),
    firstInMs: 1_000,
  };
  /** The version that the file holds, as far as we know. */
  #written = 0;
  /** The version whose private regions the database has. */
  #followed = 0;
  #following: Promise<unknown> | null = null;
  /** The last logged state of the report key. */
  #reported = '';

  /** A new key file announces nothing. */
  protected override isIdle(): boolean {
    const { kid, missing } = this.deps.reportKey.state();
    return kid !== null && missing.length === 0;
  }

  async run(): Promise<void> {
    const { keyRings, database, log } = this.deps;
    this.#reloadReportKey();
    await finishesWithin(POLL_LIMIT_MS, keyRings.refresh(polled(database)));
    const { ring } = keyRings.current;
    if (ring.version !== this.#written) {
      this.#written = ring.version;
      log.info({ version: ring.version }, 'key ring in force');
      await this.#write(ring);
    }
    if (ring.version === this.#followed) return;
    // It may wait for a large apply, and the next poll must not.
    this.#following ??= followPrivateRegions(database, ring)
      .then(() => (this.#followed = ring.version))
      .finally(() => (this.#following = null));
    await finishesWithin(POLL_LIMIT_MS, this.#following);
  }

  #reloadReportKey(): void {
    const { reportKey, log } = this.deps;
    try {
      reportKey.refresh();
    } catch (error) {
      log.warn({ err: error }, 'the new report key cannot be read');
    }
    const state = reportKey.state();
    const reported = JSON.stringify(state);
    if (reported === this.#reported) return;
    this.#reported = reported;
    if (state.kid === null) log.error(state, 'no report key is in force: records go unsigned');
    else log.info(state, 'report key in use');
  }

  /** A read-only folder is fine: the database also has all versions. */
  async #write(ring: TrustedKeyRing): Promise<void> {
    const { file, log } = this.deps;
    const draft = `${file}.${process.pid}.tmp`;
    try {
      await writeFile(draft, writeRingList(shrinkRings(ring.signedVersions)), { mode: 0o644 });
      await rename(draft, file);
    } catch (error) {
      log.warn({ err: error, file }, 'cannot update the key ring file');
    }
  }
}
