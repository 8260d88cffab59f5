/** The chain of signed records of each incident. */
import type { Envelope, Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';

export interface StoredRecord {
  /** SHA-256 of the record's payload, in hex. */
  readonly digest: string;
  readonly incident: Uuid7;
  /** 1 for the record that opened the incident. */
  readonly stepNumber: number;
  readonly step: 'open' | 'update' | 'resolve' | 'amend';
  readonly envelope: Envelope;
  readonly recordedAtMs: number;
}

type RecordTable = 'record' | 'held_record';

export async function insertRecord(
  tx: Queryable,
  record: StoredRecord,
  table: RecordTable = 'record',
): Promise<void> {
  await tx.query(
    `insert into ${table} (digest, incident, step_number, step, envelope, recorded_at)
     values (decode($1, 'hex'), $2, $3, $4, $5, $6)`,
    [
      record.digest,
      record.incident,
      record.stepNumber,
      record.step,
      record.envelope,
      new Date(record.recordedAtMs),
    ],
  );
}

/** All records of an incident, oldest first. */
export async function selectRecords(
  db: Queryable,
  incident: Uuid7,
  table: RecordTable = 'record',
): Promise<StoredRecord[]> {
  const { rows } = await db.query<{
    digest: string;
    incident: Uuid7;
    step_number: number;
    step: StoredRecord['step'];
    envelope: Envelope;
    recorded_at: Date;
  }>(
    `select encode(digest, 'hex') as digest, incident, step_number, step, envelope, recorded_at
       from ${table} where incident = $1 order by step_number`,
    [incident],
  );
  return rows.map((row) => ({
    digest: row.digest,
    incident: row.incident,
    stepNumber: row.step_number,
    step: row.step,
    envelope: row.envelope,
    recordedAtMs: row.recorded_at.getTime(),
  }));
}
