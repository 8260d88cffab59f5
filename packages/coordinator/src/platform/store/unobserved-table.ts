/** Finds the incidents whose outages have time that no check saw. */
import type { Span } from '@trustmonitor/evidence';
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';
import { FAILED_AT_MS, type StoredIncident } from './incidents.ts';
import { epochMs } from './sql-time.ts';

/** Those of the resolved incidents in which the timeline may have such time. It saves reading the records of all others. */
export async function selectInterrupted(
  db: Queryable,
  incidents: readonly Uuid7[],
): Promise<Pick<StoredIncident, 'id' | 'monitor'>[]> {
  if (incidents.length === 0) return [];
  const { rows } = await db.query<Pick<StoredIncident, 'id' | 'monitor'>>(
    `select id, monitor from incident i
      where id = any ($1::uuid[]) and exists (
        select from timeline
         where monitor = i.monitor and state in ('unknown', 'unwatched')
           and at_ms > least(${epochMs('i.opened_at')}, ${FAILED_AT_MS})::bigint
           and at_ms < (${epochMs('i.resolved_at')})::bigint)`,
    [incidents],
  );
  return rows;
}

/** The ids of the monitor's incidents that were open at any time of the span. */
export async function selectOverlapping(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<Uuid7[]> {
  const { rows } = await db.query<{ id: Uuid7 }>(
    `select id from incident
      where monitor = $1 and opened_at < $3 and (resolved_at is null or resolved_at > $2)`,
    [monitor, new Date(fromMs), new Date(toMs)],
  );
  return rows.map(({ id }) => id);
}

/** Up to 0.11.0, the timeline had such time as down, and the incident listed it. */
export async function selectListingUnobserved(db: Queryable): Promise<Uuid7[]> {
  const { rows } = await db.query<{ id: Uuid7 }>(
    `select id from incident where unobserved <> '{}' order by id`,
  );
  return rows.map(({ id }) => id);
}

/** Empties that list, and returns what it had. Hold the incident's lock. */
export async function takeListedUnobserved(tx: Queryable, incident: Uuid7): Promise<Span[]> {
  const { rows } = await tx.query<Span>(
    `with emptied as (update incident set unobserved = '{}' where id = $1)
     select lower(span)::float8 as "fromMs", upper(span)::float8 as "toMs"
       from incident, unnest(unobserved) as span where id = $1`,
    [incident],
  );
  return rows;
}
