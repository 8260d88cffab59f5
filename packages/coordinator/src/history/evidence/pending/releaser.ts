/**
 * A logged date cannot be corrected, so records are pending while the date is in doubt.
 *
 *     pending -- the date is confirmed ----------------------------> logged, unchanged
 *     pending -- the clock is corrected to before it --------------> discarded
 *     pending -- the clock turns out to have stood still ----------> discarded
 *     pending -- confirmed, but verifiers would refuse it by now --> discarded
 *
 * A discard is audited, which raises a notice. If it takes the ending of an incident whose opening is
 * logged, an amendment closes the incident instead.
 *
 * To a verifier, a pending record looks like one that was made while the witnesses were away.
 */
import {
  MAX_CLOCK_SKEW_MS,
  MAX_UNSEEN_MS,
  anchorOf,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { HOUR_MS, type RootFile, type Uuid7 } from '@trustmonitor/protocol';
import { requireNewestRing, type KeyRings } from '../../../core/keys/keyrings.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { lockIncident, type StoredIncident } from '../../../platform/store/incidents.ts';
import {
  insertRecords,
  selectRecords,
  type StoredRecord,
} from '../../../platform/store/records.ts';
import { signAmendment } from '../../../core/signing/close-without-recovery.ts';
import { noteUnobserved } from '../../../core/signing/unobserved-note.ts';
import { addOutages } from '../../timeline/outages.ts';
import { predicateOf } from '../evidence.ts';
import { appendToLog } from '../../../core/signing/log.ts';
import type { ReportKey } from '../../../core/keys/report-key.ts';
import { signing } from '../../../core/signing/documents.ts';
import {
  deletePending,
  extendChains,
  insertDiscard,
  selectChains,
  selectPending,
  selectPendingIncidents,
} from '../../../core/signing/record-chain-table.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';
import { polled } from '../../../platform/store/has-rows.ts';
import type { TimeDoubts } from '../../../platform/runtime/clock.ts';

/** Of the time that verifiers give witnesses to see a record, an hour is left for them to cosign it. */
const MAX_PENDING_MS = MAX_UNSEEN_MS - HOUR_MS;
const WRONG_DATE = 'their date was wrong';

interface ReleaserDeps extends TaskDeps {
  readonly keyRings: Pick<KeyRings, 'current' | 'refresh' | 'rereadRoot'>;
  readonly reportKey: Pick<ReportKey, 'forRecords'>;
  readonly time: TimeDoubts;
  readonly isLogged: boolean;
}

export class Releaser extends BackgroundJob<ReleaserDeps> {
  protected readonly plan = { name: 'release-held-records', everyMs: 10_000 };

  async run(): Promise<void> {
    const { database, keyRings, time, clock } = this.deps;
    const afterMs = time.isDateDoubtful() ? clock() + MAX_CLOCK_SKEW_MS : 0;
    for (const incident of await selectPendingIncidents(polled(database), afterMs)) {
      if (this.isStopping) return;
      const root = await keyRings.rereadRoot();
      await signing(this.deps, (tx, ring) => this.#release(tx, incident, ring, root));
    }
  }

  async #release(tx: Queryable, id: Uuid7, ring: TrustedKeyRing, root: RootFile): Promise<void> {
    const incident = await lockIncident(tx, id);
    const pending = await selectPending(tx, id);
    if (incident === null) return;
    const { clock, time } = this.deps;
    const [reason] = pending.flatMap((record) =>
      time.isMisdated(record.recordedAtMs)
        ? WRONG_DATE
        : (obstacleOf(record, ring, root, clock()) ?? []),
    );
    if (reason !== undefined) return this.#discard(tx, incident, pending, reason, ring);
    await deletePending(tx, id);
    await insertRecords(tx, pending);
    await this.#log(tx, pending, ring);
  }

  async #discard(
    tx: Queryable,
    { id, monitor, resolvedAtMs }: StoredIncident,
    pending: readonly StoredRecord[],
    reason: string,
    ring: TrustedKeyRing,
  ): Promise<void> {
    const { clock, reportKey, log } = this.deps;
    const { signer, isDateDoubtful } = reportKey.forRecords;
    const last = resolvedAtMs === null ? null : ((await selectRecords(tx, id)).at(-1) ?? null);
    // They stay pending until the amendment can be signed. The self-check reports the missing key.
    if (last !== null && signer === null) return;
    await deletePending(tx, id);
    await insertDiscard(tx, id, { monitor, reason, atMs: clock() }, pending);
    log.error({ incident: id, reason }, 'the held records of an incident are discarded');
    const why = `it ended earlier, but the records of its end were discarded: ${reason}`;
    if (last === null) return;
    const signingDeps = { clock, ring, signer, isDateDoubtful };
    // The closing cannot be backdated, so a note takes the time since the real end out of the length.
    const [outage] = await addOutages(tx, [{ id }], clock());
    const times = { toMs: clock(), endedAtMs: outage?.endedAtMs ?? clock() };
    const notes = await noteUnobserved(tx, [{ id, monitor, closing: times }], signingDeps);
    const chain = (await selectChains(tx, [id]))(id);
    const closing = signAmendment(chain.last, why, signingDeps);
    const toLog = [
      ...notes,
      ...(await extendChains(tx, [{ chain, record: closing }], isDateDoubtful)),
    ];
    if (toLog.length > 0) await this.#log(tx, toLog, ring);
  }

  async #log(
    tx: Queryable,
    records: readonly Pick<StoredRecord, 'digest' | 'envelope'>[],
    ring: TrustedKeyRing,
  ): Promise<void> {
    if (!this.deps.isLogged) return;
    await appendToLog(
      tx,
      records.map(({ digest, envelope }) => ({
        kind: 'record',
        digest,
        envelope,
        publicKeys: envelope.signatures.flatMap(({ keyid }) => ring.find(keyid)?.publicKey ?? []),
      })),
    );
    await requireNewestRing(tx, ring);
  }
}

/** Why the record would not verify if it were logged now, which would also spoil its monitor's reports. */
function obstacleOf(
  { envelope, recordedAtMs }: StoredRecord,
  newest: TrustedKeyRing,
  root: RootFile,
  nowMs: number,
): string | null {
  if (recordedAtMs > nowMs + MAX_CLOCK_SKEW_MS) return WRONG_DATE;
  const { version } = predicateOf(envelope).keyring;
  const ring = newest.at(version);
  if (ring?.isWitnessed === true && nowMs - recordedAtMs > MAX_PENDING_MS) {
    return 'the date was not confirmed within three days';
  }
  const isSameTrust =
    ring?.document.policy.witness === newest.document.policy.witness &&
    version >= (anchorOf(newest, root)?.version ?? 0) &&
    envelope.signatures.every(({ keyid }) => newest.find(keyid)?.revokedAtLogSize === null);
  return isSameTrust ? null : 'the witnesses or the report key were replaced meanwhile';
}
