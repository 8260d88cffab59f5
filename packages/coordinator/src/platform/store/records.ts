/** The chain of signed records of each incident. */
import type { Envelope, Uuid7 } from '@trustmonitor/protocol';
import { plainArray, textArray, timeArray } from './arrays.ts';
import type { Queryable } from './database.ts';

export interface StoredRecord {
  /** SHA-256 of the record's payload, in hex. */
  readonly digest: string;
  readonly incident: Uuid7;
  /** 1 for the record that opened the incident. */
  readonly stepNumber: number;
  readonly step: 'open' | 'update' | 'resolve' | 'amend';
  readonly envelope: Envelope;
  /** For a correction, the end of its incident; for a record that replaces another, that one's time. Its envelope has its own. */
  readonly recordedAtMs: number;
}

type RecordTable = 'record' | 'held_record';

export async function insertRecords(
  tx: Queryable,
  records: readonly StoredRecord[],
  table: RecordTable = 'record',
): Promise<void> {
  if (records.length === 0) return;
  await tx.query(
    `insert into ${table} (digest, incident, step_number, step, envelope, recorded_at)
     select decode(digest, 'hex'), incident, step_number, step, envelope::jsonb, recorded_at
       from unnest($1::text[], $2::uuid[], $3::int[], $4::text[], $5::text[], $6::timestamptz[])
         as given (digest, incident, step_number, step, envelope, recorded_at)`,
    [
      textArray(records.map(({ digest }) => digest)),
      plainArray(records.map(({ incident }) => incident)),
      plainArray(records.map(({ stepNumber }) => stepNumber)),
      textArray(records.map(({ step }) => step)),
      textArray(records.map(({ envelope }) => JSON.stringify(envelope))),
      timeArray(records.map(({ recordedAtMs }) => recordedAtMs)),
    ],
  );
}

/** All records of one incident or several, each incident's oldest first. */
export async function selectRecords(
  db: Queryable,
  incidents: Uuid7 | readonly Uuid7[],
  table: RecordTable = 'record',
): Promise<StoredRecord[]> {
  const { rows } = await db.query<Row>(
    `select encode(digest, 'hex') as digest, incident, step_number, step, envelope, recorded_at
       from ${table} where incident = any($1::uuid[]) order by step_number`,
    [[incidents].flat()],
  );
  return rows.map(toStored);
}

/** Those that a report names, also if they have been replaced since. Oldest first. */
export async function selectNamedRecords(
  db: Queryable,
  digests: readonly string[],
): Promise<StoredRecord[]> {
  const { rows } = await db.query<Row>(
    `select encode(digest, 'hex') as digest, coalesce(incident, replaced_in) as incident, step_number, step, envelope, recorded_at
       from record where digest in (select decode(unnest($1::text[]), 'hex')) order by step_number`,
    [digests],
  );
  return rows.map(toStored);
}

/** The first record of each chain that has been replaced. It reads the whole table. */
export async function selectReplacedOpenings(db: Queryable): Promise<StoredRecord[]> {
  const { rows } = await db.query<Row>(
    `select encode(digest, 'hex') as digest, replaced_in as incident, step_number, step, envelope, recorded_at
       from record where replaced_in is not null and step = 'open'`,
  );
  return rows.map(toStored);
}

/** Takes them out of the incident's chain, which can then begin again. */
export async function retireRecords(tx: Queryable, incident: Uuid7): Promise<void> {
  await tx.query('update record set incident = null, replaced_in = incident where incident = $1', [
    incident,
  ]);
}

interface Row {
  digest: string;
  incident: Uuid7;
  step_number: number;
  step: StoredRecord['step'];
  envelope: Envelope;
  recorded_at: Date;
}

const toStored = (row: Row): StoredRecord => ({
  digest: row.digest,
  incident: row.incident,
  stepNumber: row.step_number,
  step: row.step,
  envelope: row.envelope,
  recordedAtMs: row.recorded_at.getTime(),
});
