/** Builds the file that holds a signed report and the evidence of its incidents. */
import { MAX_CONTAINER_BYTES } from '@trustmonitor/evidence/files';
import {
  buildReportFile,
  incidentEvidence,
  parseUptimeStatement,
  payloadOf,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import {
  PAYLOAD_TYPES,
  TrustMonitorError,
  type IncidentEvidence,
  type ReportFile,
  type RootFile,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { evidencePartsOf, keyRingEvidenceOf, proofOf } from '../../history/evidence/evidence.ts';
import { olderProofOf } from '../../history/evidence/older.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectNamedRecords } from '../../platform/store/records.ts';
import { timestampsOf } from '../../history/evidence/timestamps/proofs.ts';
import type { StoredReport } from './reports-table.ts';
import { ruleEvidence } from './history.ts';
import { maintenanceEvidence } from './maintenance.ts';
import { awaitSlice } from '../../platform/runtime/yield.ts';
import { tooLarge } from '../../platform/runtime/errors.ts';

/** Throws `evidence.pending` until the witnesses have cosigned the report. */
export async function reportFileOf(
  db: Queryable,
  { digest, envelope }: StoredReport,
  keyRings: Pick<KeyRings, 'current' | 'rereadRoot'>,
): Promise<Uint8Array> {
  const root = await keyRings.rereadRoot();
  const { current } = keyRings;
  const { ring } = current;
  const { predicate } = parseUptimeStatement(payloadOf(envelope, PAYLOAD_TYPES.record));
  // The report is logged only if the ring that it was signed under has a log.
  const named = ring.at(predicate.keyring.version);
  const tlogProof = named?.policy === null ? null : await proofOf(db, digest, named);
  const timestamps = await timestampsOf(db, [digest]);
  const file = {
    report: envelope,
    ...(await gatherListed(db, predicate, ring, root)),
    ...(await keyRingEvidenceOf(db, current, root)),
    tlogProof,
    ...(timestamps.length === 0 ? {} : { timestamps }),
  };
  const older = await olderProofOf(db, file, ring, root);
  await awaitSlice();
  return buildReportFile({ ...file, ...older });
}

/** The evidence of all that a report lists. */
export async function gatherListed(
  db: Queryable,
  predicate: UptimePredicate,
  ring: TrustedKeyRing,
  root: RootFile,
): Promise<Pick<ReportFile, 'incidents' | 'maintenance' | 'revisionRules'>> {
  const incidents: IncidentEvidence[] = [];
  for (const { incident, records } of predicate.incidents) {
    const parts = await evidencePartsOf(db, await selectNamedRecords(db, records), ring, root);
    if (parts === null) throw new TrustMonitorError('internal', `${incident} has no records`);
    incidents.push(incidentEvidence(parts));
  }
  const maintenance = await maintenanceEvidence(db, predicate.maintenance, ring);
  const rules = await ruleEvidence(db, predicate, ring);
  return {
    incidents,
    // Omitted if empty, so that older reports keep their bytes.
    ...(maintenance.length === 0 ? {} : { maintenance }),
    ...(rules.length === 0 ? {} : { revisionRules: rules }),
  };
}

/** The files of one document, in their order. Throws `input.too_large` if no verifier would unpack them all. */
export async function reportFilesOf(
  db: Queryable,
  reports: readonly StoredReport[],
  keyRings: Pick<KeyRings, 'current' | 'rereadRoot'>,
): Promise<Uint8Array[]> {
  const files: Uint8Array[] = [];
  for (const report of reports) {
    files.push(await reportFileOf(db, report, keyRings));
    if (files.reduce((sum, { length }) => sum + length, 0) <= MAX_CONTAINER_BYTES) continue;
    const message = `one document has room for the evidence of ${files.length - 1} of these ${reports.length} monitors`;
    throw tooLarge('/group', message, 'Request the report of a smaller group, or of each monitor.');
  }
  return files;
}
