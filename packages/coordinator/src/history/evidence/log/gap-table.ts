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

export interface Outage {
  readonly verdict: 'down' | 'partial';
  readonly fromMs: number;
  readonly toMs: number;
}

const addTo = (level: string): string => `
  insert into verdict_${level} as stored (monitor, at, up, degraded, partial, down, unknown,
                                         up_ms, degraded_ms, unknown_ms, down_ms, partial_ms)
  select $1, date_bin('1 ${level}', at, 'epoch'), 0, 0, 0, 0, 0, 0, 0, 0, sum(down_ms), sum(partial_ms)
    from added where down_ms + partial_ms > 0 group by 2
  on conflict (monitor, at) do update
     set down_ms = stored.down_ms + excluded.down_ms, partial_ms = stored.partial_ms + excluded.partial_ms`;

/**
 * Counts outages in the time that no round accounts for. Hours and days are added to, and not built
 * again: their other minutes may have expired.
 */
export async function addOutages(tx: Queryable, monitor: string, outages: readonly Outage[]) {
  await tx.query(
    `with part as (
       select m.at, o.verdict,
              extract(epoch from least(ends, m.at + interval '1 minute') - greatest(starts, m.at)) * 1000 as ms
         from unnest($2::text[], $3::timestamptz[], $4::timestamptz[]) as o (verdict, starts, ends),
              generate_series(date_bin('1 minute', starts, 'epoch'), ends - interval '1 millisecond',
                              interval '1 minute') as m (at)),
     wanted as (
       select at, coalesce(sum(ms) filter (where verdict = 'down'), 0) as down_ms,
              coalesce(sum(ms) filter (where verdict = 'partial'), 0) as partial_ms,
              coalesce((select greatest(0, 60000 - up_ms - degraded_ms - partial_ms - down_ms - unknown_ms)
                          from verdict_minute v where monitor = $1 and v.at = part.at), 60000) as free_ms
         from part group by at),
     added as (
       select at, least(down_ms, free_ms) as down_ms,
              least(partial_ms, free_ms - least(down_ms, free_ms)) as partial_ms from wanted),
     minutes as (${addTo('minute')}),
     hours as (${addTo('hour')})
     ${addTo('day')}`,
    [
      monitor,
      outages.map(({ verdict }) => verdict),
      outages.map(({ fromMs }) => new Date(fromMs)),
      outages.map(({ toMs }) => new Date(toMs)),
    ],
  );
}
