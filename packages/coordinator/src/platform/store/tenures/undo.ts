/** A move that is undone at once was a slip, and leaves no tenure behind. */
import { MINUTE_MS } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { isEndedKey, type ClientKey } from '../clients.ts';
import type { Queryable } from '../database.ts';
import type { StoredTenure, TenureRow } from './tenures-table.ts';

const UNDO_MS = 5 * MINUTE_MS;

/** The monitor as it is written now. */
interface Return extends Pick<StoredTenure, 'groupId' | 'labels' | 'clients'> {
  readonly atMs: number;
}

/** Whether the other client has anything of its own on record, or the first one a signed report that ends with the move. */
async function hasPast(db: Queryable, { id, revision, beganAtMs }: TenureRow): Promise<boolean> {
  const { rows } = await db.query(
    `select where exists (select from incident where monitor = $1 and opened_at >= $3)
         or exists (select from incident_note n join incident i on i.id = n.incident
                     where i.monitor = $1 and n.is_public and n.at >= $3)
         or exists (select from maintenance_occurrence o join maintenance_statement s on s.occurrence = o.id
                     where o.ends_at >= $3 and $1 = any(o.monitors) and s.step = 'plan' and s.recorded_at >= $3)
         or exists (select from report where monitor = $1 and ends_at >= $3)
         or (select count(distinct check_digest) from monitor_revision where monitor = $1 and revision >= $2 - 1) > 1`,
    [id, revision, new Date(beganAtMs ?? 0)],
  );
  return rows.length > 0;
}

/**
 * If the monitor returns to the clients that it has just left, deletes its present tenure, and returns the one before it,
 * open again. `own` are its tenures, oldest first.
 */
export async function undoMove(
  tx: Queryable,
  own: readonly StoredTenure[],
  { groupId, labels, clients, atMs }: Return,
): Promise<TenureRow | null> {
  const [before, slip] = own.slice(-2);
  if (before === undefined || slip === undefined) return null;
  const isBack = (key: ClientKey): boolean => clients.includes(key);
  const isUndone =
    before.formerTeams !== null &&
    atMs - (slip.beganAtMs ?? 0) <= UNDO_MS &&
    before.groupId === groupId &&
    isDeepStrictEqual(before.labels, labels) &&
    before.clients.every((key) => isEndedKey(key) || isBack(key));
  if (!isUndone || (await hasPast(tx, slip))) return null;
  // A coordinator of 0.11.0 notes its moves there, and would repeat this one at its next start.
  await tx.query(
    `with noted as (delete from monitor_move where monitor = $1 and revision >= $2)
     delete from tenure where monitor = $1 and revision = $2`,
    [slip.id, slip.revision],
  );
  const open = { lastRevision: null, endedAtMs: null, formerTeams: null };
  return { ...before, ...open, clients: before.clients.filter(isEndedKey) };
}
