/** Incidents whose proof is open to anyone with its link. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';

export interface ProofLink {
  readonly by: string;
  readonly at: Date;
}

/** Null for an incident whose proof is not shared. */
export async function selectProofLink(db: Queryable, incident: Uuid7): Promise<ProofLink | null> {
  const { rows } = await db.query<ProofLink>(
    'select created_by as by, created_at as at from proof_link where incident = $1',
    [incident],
  );
  return rows[0] ?? null;
}

export async function selectSharedIncidents(db: Queryable) {
  const { rows } = await db.query<{ id: Uuid7; monitor: string; openedAtMs: number }>(
    `select i.id, i.monitor, ${epochMs('i.opened_at')} as "openedAtMs" from proof_link join incident i on i.id = incident`,
  );
  return rows;
}

/** False if it was shared already. */
export async function insertProofLink(
  tx: Queryable,
  incident: Uuid7,
  by: string,
): Promise<boolean> {
  const { rowCount } = await tx.query(
    'insert into proof_link (incident, created_by) values ($1, $2) on conflict do nothing',
    [incident, by],
  );
  return rowCount === 1;
}

/** False if it was not shared. */
export async function deleteProofLink(tx: Queryable, incident: Uuid7): Promise<boolean> {
  const { rowCount } = await tx.query('delete from proof_link where incident = $1', [incident]);
  return rowCount === 1;
}
