/**
 * An incident's chain of records. After a jump of the date, new records are pending: stored apart, and kept out of the log
 * until the date is confirmed. Their table is `held_record`. Callers hold the incident's lock.
 */
import type { Uuid7 } from '@trustmonitor/protocol';
import { SYSTEM, insertAudit } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertRecord, selectRecords, type StoredRecord } from '../../platform/store/records.ts';

export const CONFIRM_HINT =
  "The server's date has jumped. If it is right, restart the server with TM_CONFIRM_DATE set to today's date in UTC.";

export interface Chain {
  /** The newest record, pending or not. */
  readonly last: StoredRecord | null;
  readonly isPending: boolean;
}

export const NEW_CHAIN: Chain = { last: null, isPending: false };

export const selectPending = (db: Queryable, incident: Uuid7): Promise<StoredRecord[]> =>
  selectRecords(db, incident, 'held_record');

export async function selectChain(db: Queryable, incident: Uuid7): Promise<Chain> {
  const pending = (await selectPending(db, incident)).at(-1);
  const last = pending ?? (await selectRecords(db, incident)).at(-1) ?? null;
  return { last, isPending: pending !== undefined };
}

/** Returns the record if it is to be logged now. One that follows a pending record is pending too. */
export async function extendChain(
  tx: Queryable,
  chain: Chain,
  record: StoredRecord,
  isDateDoubtful: boolean,
): Promise<StoredRecord | null> {
  const isPending = isDateDoubtful || chain.isPending;
  await insertRecord(tx, record, isPending ? 'held_record' : 'record');
  return isPending ? null : record;
}

/** Incidents with a pending record from after `afterMs`, oldest first. */
export async function selectPendingIncidents(db: Queryable, afterMs: number): Promise<Uuid7[]> {
  const { rows } = await db.query<{ incident: Uuid7 }>(
    'select distinct incident from held_record where recorded_at > $1 order by incident',
    [new Date(afterMs)],
  );
  return rows.map(({ incident }) => incident);
}

export async function hasPendingBefore(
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

export async function deletePending(tx: Queryable, incident: Uuid7): Promise<void> {
  await tx.query('delete from held_record where incident = $1', [incident]);
}

/** That the pending records of an incident were discarded. The audit log is its only store. */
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
