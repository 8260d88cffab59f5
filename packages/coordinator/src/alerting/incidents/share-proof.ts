/** Opens the proof of an incident to anyone with its link, or closes it again. */
import { TrustMonitorError, type Uuid7 } from '@trustmonitor/protocol';
import {
  deleteProofLink,
  insertProofLink,
  selectProofLink,
  type ProofLink,
} from './proof-links-table.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { selectRecords } from '../../platform/store/records.ts';
import { noEvidence } from './no-evidence.ts';

/** Returns the first link if it is shared already. Throws `not_found` without a signed record. */
export async function shareProof(database: Database, id: Uuid7, actor: Actor): Promise<ProofLink> {
  if ((await selectRecords(database, id)).length === 0) throw await noEvidence(database, id);
  const link = await database.transaction(async (tx) => {
    if (await insertProofLink(tx, id, actor.name)) {
      await insertAudit(tx, { actor, action: 'incident.proof_shared', subject: id });
    }
    return selectProofLink(tx, id);
  });
  if (link === null) throw new TrustMonitorError('internal', 'a link was not written');
  return link;
}

export const withdrawProof = (database: Database, id: Uuid7, actor: Actor): Promise<void> =>
  database.transaction((tx) => endProofLink(tx, id, actor));

export async function endProofLink(tx: Queryable, id: Uuid7, actor: Actor): Promise<void> {
  if (await deleteProofLink(tx, id))
    await insertAudit(tx, { actor, action: 'incident.proof_withdrawn', subject: id });
}
