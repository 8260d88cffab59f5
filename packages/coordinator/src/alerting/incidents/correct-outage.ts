/**
 * Marks an outage that is over as a false alarm or as planned work, or undoes that. Each is one more record of its
 * incident. The timeline stays as it was measured.
 */
import {
  TrustMonitorError,
  formatCorrection,
  formatTimestamp,
  type CorrectionInput,
  type Uuid7,
  type CorrectionResource,
} from '@trustmonitor/protocol';
import { requireNewestRing } from '../../core/keys/keyrings.ts';
import { canAmend, signAmendment } from '../../core/signing/close-without-recovery.ts';
import { logSigned, signing } from '../../core/signing/documents.ts';
import { CONFIRM_HINT, selectPending } from '../../core/signing/record-chain-table.ts';
import { selectCorrections } from '../../history/timeline/corrections-table.ts';
import { storeCorrection } from '../../history/timeline/outages.ts';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { lockIncident } from '../../platform/store/incidents.ts';
import { insertRecords, selectRecords } from '../../platform/store/records.ts';
import type { SignedChangeDeps } from './signed-change.ts';

const MAX_CORRECTIONS = 20;
/** The longest chain that verifiers read. */
const MAX_RECORDS = 257;

/**
 * Returns all its corrections. Repeating it changes nothing. Throws `not_found`, `incident.open`, `input.invalid`,
 * `evidence.pending` or `key.invalid`.
 */
export function correctOutage(
  deps: SignedChangeDeps,
  id: Uuid7,
  { kind, reason }: CorrectionInput,
  actor: Actor,
): Promise<CorrectionResource[]> {
  return signing(deps, async (tx, ring) => {
    const incident = found(await lockIncident(tx, id), `incident ${id}`);
    const { monitor, verdict, resolvedAtMs } = incident;
    if (resolvedAtMs === null) throw stillOpen(id);
    const earlier = (await selectCorrections(tx, [id])).get(id) ?? [];
    const last = earlier.at(-1);
    if (last?.kind === kind && (last.reason === reason || kind === null)) return earlier;
    if (last === undefined && kind === null)
      throw invalidInput('/kind', `incident ${id} has no correction to undo`);
    if (deps.reportKey.forRecords.isDateDoubtful || (await selectPending(tx, id)).length > 0)
      throw new TrustMonitorError('evidence.pending', 'a correction cannot be dated now', {
        hint: CONFIRM_HINT,
      });
    const records = await selectRecords(tx, id);
    // There is always room to undo.
    if (kind !== null && (earlier.length >= MAX_CORRECTIONS || records.length + 2 > MAX_RECORDS))
      throw invalidInput(
        '/kind',
        `the evidence of incident ${id} has no room for another correction`,
        'Post a status update instead.',
      );

    const latestMs = Math.max(
      resolvedAtMs,
      records.at(-1)?.recordedAtMs ?? 0,
      last ? Date.parse(last.at) : 0,
    );
    const at = formatTimestamp(Math.max(deps.clock(), latestMs + 1));
    const correction = { at, kind, reason };
    const signer = deps.reportKey.inForce();
    const previous = canAmend(records, ring) ? (records.at(-1) ?? null) : null;
    const record = signAmendment(previous, formatCorrection(correction), {
      ring,
      signer,
      clock: () => Date.parse(at),
    });
    await storeCorrection(tx, id, correction, record?.digest ?? null);
    await insertAudit(tx, {
      actor,
      action: 'incident.corrected',
      subject: id,
      detail: { kind, reason },
      after: record?.digest ?? null,
    });
    if (record !== null) {
      await insertRecords(tx, [record]);
      if (deps.transparency !== null) await logSigned(tx, 'record', [record], signer);
      await requireNewestRing(tx, ring);
    }
    await insertEvents(tx, [{ type: 'incident.updated', at, incident: id, monitor, verdict }]);
    return [...earlier, { ...correction, signed: record !== null }];
  });
}

const stillOpen = (id: Uuid7): TrustMonitorError =>
  new TrustMonitorError('incident.open', `incident ${id} is still open`, {
    hint: 'Fix the monitor or the service, and mark the outage once it has recovered.',
  });
