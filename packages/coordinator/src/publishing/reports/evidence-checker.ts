/**
 * Verifies the key rings, the newest incident and the newest report as a customer would, and looks for limits that are
 * near. Notices and `doctor` read the stored outcome.
 *
 * It verifies at its start, after a change of the key ring or the root file, and daily. With each look at the limits,
 * it also repeats a failed check, and verifies a newer incident.
 */
import { warnOfRingLimits } from '@trustmonitor/evidence';
import {
  DAY_MS,
  formatTimestamp,
  isTrustMonitorError,
  type EvidenceCheck,
} from '@trustmonitor/protocol';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { warnOfRecordLimits } from '../../core/signing/record-limits.ts';
import { upsertEvidenceCheck } from '../../history/evidence/check-table.ts';
import { bundleOf, keyRingEvidenceOf } from '../../history/evidence/evidence.ts';
import { findFailedCheck, learnKeyRings } from '../../history/evidence/verify-own.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { errorText } from '../../platform/runtime/errors.ts';
import { BEAT_MS } from '../../platform/runtime/tick.ts';
import { selectNewestReport, selectNewestSignedIncident } from './reports-table.ts';
import { reportFileOf } from './signed-report.ts';

const LOOK_MS = 600_000;
/** Witnesses cosign within seconds. Evidence that waits this long has failed. */
const PENDING_MS = 600_000;
/** While the fleet keeps changing, the check takes a tenth of the time at most. */
const REST_FACTOR = 9;
const MAX_LIMITS = 5;

interface Deps extends TaskDeps {
  readonly keyRings: KeyRings;
}

type Verdict = Omit<EvidenceCheck, 'limits' | 'keyring'>;

export class EvidenceChecker extends BackgroundJob<Deps> {
  protected readonly plan = { name: 'verify-evidence', everyMs: BEAT_MS };
  #last: {
    readonly keys: string;
    readonly verdict: Verdict;
    readonly incident: string | null;
  } | null = null;
  #lookedAtMs = -Infinity;
  #pendingSinceMs: number | null = null;

  async run(): Promise<number | undefined> {
    const { database, keyRings, clock } = this.deps;
    const { ring, root } = keyRings;
    const keys = JSON.stringify([ring.digest, root.keyring, root.before?.time]);
    const last = this.#last?.keys === keys ? this.#last : null;
    if (last !== null && Math.abs(clock() - this.#lookedAtMs) < LOOK_MS) return undefined;
    const startedAt = performance.now();
    const incident = await selectNewestSignedIncident(database);
    const holds =
      last?.verdict.failure === null &&
      last.incident === incident &&
      Math.abs(clock() - Date.parse(last.verdict.at)) < DAY_MS;
    const verdict = holds ? last.verdict : await this.#verify(incident);
    if (verdict === null) return undefined;
    this.#pendingSinceMs = null;
    const limits = [...warnOfRingLimits(ring), ...(await warnOfRecordLimits(database, ring))];
    await upsertEvidenceCheck(database, {
      ...verdict,
      keyring: ring.version,
      limits: limits.slice(0, MAX_LIMITS),
    });
    this.#last = { keys, verdict, incident };
    this.#lookedAtMs = clock();
    const restMs = Math.min(LOOK_MS, (performance.now() - startedAt) * REST_FACTOR);
    return Math.ceil(restMs / BEAT_MS) * BEAT_MS;
  }

  /** Null while the witnesses may yet cosign. */
  async #verify(incident: string | null): Promise<Verdict | null> {
    const { clock } = this.deps;
    const passed = { at: formatTimestamp(clock()), verified: [] as string[], failure: null };
    for (const [what, check] of await this.#listChecks(incident)) {
      try {
        // A query may fail once.
        await check().catch(check);
        passed.verified.push(what);
      } catch (error) {
        if (this.isStopping || isTrustMonitorError(error, 'postgres.unavailable')) throw error;
        if (isTrustMonitorError(error, 'evidence.pending')) {
          this.#pendingSinceMs ??= clock();
          if (clock() - this.#pendingSinceMs < PENDING_MS) return null;
        }
        return { ...passed, failure: `Customers cannot verify ${what}: ${errorText(error)}` };
      }
    }
    return passed;
  }

  /** Each throws why it fails. */
  async #listChecks(incident: string | null): Promise<Map<string, () => Promise<void>>> {
    const { database, keyRings } = this.deps;
    const [root, report] = [await keyRings.rereadRoot(), await selectNewestReport(database)];
    const verify = async (file: Promise<Uint8Array | null>): Promise<void> => {
      const bytes = await file;
      const failed = bytes && (await findFailedCheck(bytes, root, this.stopSignal));
      if (failed) throw new Error(`${failed.detail} (${failed.code})`);
    };
    const { current } = keyRings;
    const checks = new Map<string, () => Promise<void>>();
    checks.set(`version ${current.ring.version} of the keys`, async () => {
      const rings = await keyRingEvidenceOf(database, current, root);
      (await learnKeyRings(rings, root, this.stopSignal)).witnessed();
    });
    if (incident !== null)
      checks.set(`incident ${incident}`, () => verify(bundleOf(database, incident, keyRings)));
    if (report !== null)
      checks.set(`the newest report of ${report.monitor}`, () =>
        verify(reportFileOf(database, report, keyRings)),
      );
    return checks;
  }
}
