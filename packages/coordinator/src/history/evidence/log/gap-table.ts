/** The SQL of gaps: records for the witnesses to keep, and what they gave back. */
import type { Envelope } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import type { StoredIncident } from '../../../platform/store/incidents.ts';
import { epochMs } from '../../../platform/store/sql-time.ts';

interface LoggedRecord {
  readonly index: number;
  readonly digest: string;
  readonly envelope: Envelope;
}

/** The newest incident records from leaf `from` up to, not including, leaf `to`; oldest first. */
export async function selectRecordsBetween(
  db: Queryable,
  { from, to, limit }: { readonly from: number; readonly to: number; readonly limit: number },
): Promise<LoggedRecord[]> {
  const { rows } = await db.query<{ idx: string; digest: string; envelope: Envelope }>(
    `select e.idx, encode(e.digest, 'hex') as digest, r.envelope
       from log_entry e join record r on r.digest = e.digest
      where e.idx >= $1 and e.idx < $2 and e.kind = 'record' order by e.idx desc limit $3`,
    [from, to, limit],
  );
  return rows.toReversed().map(({ idx, ...row }) => ({ ...row, index: Number(idx) }));
}

/** The newest note of at most this size that has a line by the named witness. */
export async function selectNoteCosignedBy(
  db: Queryable,
  witness: string,
  size: number,
): Promise<string | null> {
  const { rows } = await db.query<{ cosigned: string }>(
    `select cosigned from checkpoint where size <= $2 and strpos(cosigned, $1) > 0
      order by size desc limit 1`,
    [` ${witness} `, size],
  );
  return rows[0]?.cosigned ?? null;
}

export async function insertRecoveredRecord(
  db: Queryable,
  digest: string,
  envelope: Envelope,
): Promise<void> {
  await db.query(
    `insert into recovered_record (digest, envelope) values (decode($1, 'hex'), $2)
     on conflict do nothing`,
    [digest, envelope],
  );
}

export async function selectRecoveredRecord(
  db: Queryable,
  digest: string,
): Promise<Envelope | null> {
  const { rows } = await db.query<{ envelope: Envelope }>(
    `select envelope from recovered_record where digest = decode($1, 'hex')`,
    [digest],
  );
  return rows[0]?.envelope ?? null;
}

export async function selectRecoveredRecords(db: Queryable, monitor: string): Promise<Envelope[]> {
  const { rows } = await db.query<{ envelope: Envelope }>(
    `select envelope from recovered_record
      where convert_from(decode(envelope ->> 'payload', 'base64'), 'utf8')::json #>> '{predicate,monitor}' = $1`,
    [monitor],
  );
  return rows.map(({ envelope }) => envelope);
}

export async function insertRecoveredRing(
  tx: Queryable,
  ring: { readonly version: number; readonly proof: string | null; readonly recoveredAtMs: number },
): Promise<void> {
  await tx.query(
    'insert into recovered_keyring (version, proof, recovered_at) values ($1, $2, $3)',
    [ring.version, ring.proof, new Date(ring.recoveredAtMs)],
  );
}

/** By version of the key ring. */
export async function selectRecoveredProofs(db: Queryable): Promise<Map<number, string>> {
  const { rows } = await db.query<{ version: number; proof: string }>(
    'select version::float8, proof from recovered_keyring where proof is not null',
  );
  return new Map(rows.map(({ version, proof }) => [version, proof]));
}

/** Those that are logged from leaf `from` on, oldest first. */
export async function selectRecoveredRings(db: Queryable, from: number) {
  const { rows } = await db.query<{ version: number; index: number; recoveredAtMs: number }>(
    `select version::float8, e.idx::float8 as index, ${epochMs('recovered_at')} as "recoveredAtMs"
       from recovered_keyring join keyring k using (version) join log_entry e on e.digest = k.digest
      where e.idx >= $1 order by 1`,
    [from],
  );
  return rows;
}

/** Its monitor may have an open incident already. */
export async function insertEndedIncident(
  tx: Queryable,
  { id, monitor, kind, verdict, summary, ...times }: StoredIncident & { resolvedAtMs: number },
): Promise<void> {
  await tx.query(
    `insert into incident (id, monitor, kind, verdict, summary, opened_at, resolved_at)
     values ($1, $2, $3, $4, $5, $6, $7)`,
    [id, monitor, kind, verdict, summary, new Date(times.openedAtMs), new Date(times.resolvedAtMs)],
  );
}
