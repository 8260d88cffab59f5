/**
 * An incident's chain of records. After a jump of the date, new records are held: stored apart, and kept out of the log
 * until the date is confirmed. Callers hold the incident's lock.
 */
import type { Uuid7 } from '@trustmonitor/protocol';
import { SYSTEM, insertAudit } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertRecord, selectRecords, type StoredRecord } from '../../platform/store/records.ts';

export const CONFIRM_HINT =
  "The server's date has jumped. If it is right, restart the server with TM_CONFIRM_DATE set to today's date in UTC.";

export interface Chain {
  /** The newest record, held or not. */
  readonly last: StoredRecord | null;
  readonly isHeld: boolean;
}

export const selectHeld = (db: Queryable, incident: Uuid7): Promise<StoredRecord[]> =>
  selectRecords(db, incident, 'held_record');

export async function selectChain(db: Queryable, incident: Uuid7): Promise<Chain> {
  const held = (await selectHeld(db, incident)).at(-1);
  const last = held ?? (await selectRecords(db, incident)).at(-1) ?? null;
  return { last, isHeld: held !== undefined };
}

/** Returns the record if it is to be logged now. One that follows a held record is held too. */
export async function extendChain(
  tx: Queryable,
  chain: Chain,
  record: StoredRecord,
  isDateDoubtful: boolean,
): Promise<StoredRecord | null> {
  const isHeld = isDateDoubtful || chain.isHeld;
  await insertRecord(tx, record, isHeld ? 'held_record' : 'record');
  return isHeld ? null : record;
}

/** Incidents with a held record from after `afterMs`, oldest first. */
export async function selectHeldIncidents(db: Queryable, afterMs: number): Promise<Uuid7[]> {
  const { rows } = await db.query<{ incident: Uuid7 }>(
    'select distinct incident from held_record where recorded_at > $1 order by incident',
    [new Date(afterMs)],
  );
  return rows.map(({ incident }) => incident);
}

export async function hasHeldBefore(
  db: Queryable,
  monitor: string,
  toMs: number,
): Promise<boolean> {
  const { rows } = await db.query(
    `select from held_record h join incident i on i.id = h.incident
      where i.monitor = $1 and h.recorded_at < $2 limit 1`,
    [monitor, new Date(toMs)],
  );
  return rows.length > 0;
}

export async function deleteHeld(tx: Queryable, incident: Uuid7): Promise<void> {
  await tx.query('delete from held_record where incident = $1', [incident]);
}

/** That the held records of an incident were discarded. The audit log is its only store. */
export interface Discard {
  readonly monitor: string;
  readonly reason: string;
  /** By the network's time: the database's clock is often the one that was wrong. */
  readonly atMs: number;
}

export function insertDiscard(
  tx: Queryable,
  incident: Uuid7,
  discard: Discard,
  records: readonly StoredRecord[],
): Promise<void> {
  const detail = { ...discard, records: records.map(({ step, digest }) => ({ step, digest })) };
  const action = 'incident.records_discarded';
  return insertAudit(tx, { actor: SYSTEM, action, subject: incident, detail });
}

/** Oldest first. */
export async function selectDiscards(
  db: Queryable,
  fromMs: number,
  toMs: number,
): Promise<Discard[]> {
  const { rows } = await db.query<{ detail: Discard }>(
    `select detail from audit
      where action = 'incident.records_discarded' and (detail ->> 'atMs')::float8 between $1 and $2
      order by id`,
    [fromMs, toMs],
  );
  return rows.map(({ detail }) => detail);
}
