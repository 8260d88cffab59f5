/** Corrections of outages, and the time that they take out of uptime. */
import type { Span } from '@trustmonitor/evidence';
import type { Correction, CorrectionResource, Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import type { ExcludedTime } from '../maintenance/occurrences-table.ts';

/** SQL: those of incident `i` as `CorrectionResource`s, oldest first; null without any. */
export const CORRECTIONS = `(select json_agg(json_build_object(
    'at', to_char(c.at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"'),
    'kind', c.kind, 'reason', c.reason, 'signed', c.record is not null) order by c.at)
  from incident_correction c where c.incident = i.id)`;

/** `record`: the digest of its signed record, in hex. Repeating it changes nothing. */
export async function insertCorrection(
  tx: Queryable,
  incident: Uuid7,
  { at, kind, reason }: Correction,
  { fromMs, toMs }: Span,
  record: string | null,
): Promise<void> {
  await tx.query(
    `insert into incident_correction (incident, at, kind, reason, outage, record)
     values ($1, $2, $3, $4, tstzrange($5, $6), decode($7, 'hex')) on conflict do nothing`,
    [incident, at, kind, reason, new Date(fromMs), new Date(Math.max(fromMs, toMs)), record],
  );
}

export async function moveCorrections(
  tx: Queryable,
  incident: Uuid7,
  { fromMs, toMs }: Span,
): Promise<void> {
  await tx.query('update incident_correction set outage = tstzrange($2, $3) where incident = $1', [
    incident,
    new Date(fromMs),
    new Date(Math.max(fromMs, toMs)),
  ]);
}

/** For a correction whose record was signed again. Digests are in hex. */
export async function relinkCorrection(
  tx: Queryable,
  former: string,
  record: string,
): Promise<void> {
  await tx.query(
    `update incident_correction set record = decode($2, 'hex') where record = decode($1, 'hex')`,
    [former, record],
  );
}

/** By incident, of those that have any. */
export async function selectCorrections(
  db: Queryable,
  incidents: readonly Uuid7[],
): Promise<Map<Uuid7, CorrectionResource[]>> {
  if (incidents.length === 0) return new Map();
  const { rows } = await db.query<{ id: Uuid7; corrections: CorrectionResource[] }>(
    `select id, ${CORRECTIONS} as corrections
       from (select distinct incident as id from incident_correction where incident = any($1::uuid[])) as i order by id`,
    [incidents],
  );
  return new Map(rows.map(({ id, corrections }) => [id, corrections]));
}

/** Those of these alert keys that are the ids of incidents which are marked now. */
export async function selectCorrectedIncidents(
  db: Queryable,
  keys: readonly string[],
): Promise<Set<string>> {
  const ids = [...new Set(keys)];
  if (ids.length === 0) return new Set();
  const { rows } = await db.query<{ id: string; kind: string | null }>(
    `select distinct on (incident) incident as id, kind from incident_correction
      where incident::text = any($1::text[]) order by incident, at desc`,
    [ids],
  );
  return new Set(rows.filter(({ kind }) => kind !== null).map(({ id }) => id));
}

/** The outages that touch the span, and are marked now. */
export async function selectCorrectedTimes(
  db: Queryable,
  monitors: readonly string[],
  { fromMs, toMs }: Span,
): Promise<ExcludedTime[]> {
  const { rows } = await db.query<ExcludedTime>(
    `select i.monitor, ${epochMs('lower(c.outage)')} as "fromMs", ${epochMs('upper(c.outage)')} as "toMs"
       from incident_correction c join incident i on i.id = c.incident
      where c.kind is not null and upper(c.outage) > $2 and lower(c.outage) < $3 and i.monitor = any($1::text[])
        and not exists (select from incident_correction later where later.incident = c.incident and later.at > c.at)`,
    [monitors, new Date(fromMs), new Date(toMs)],
  );
  return rows;
}
