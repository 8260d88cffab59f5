/**
 * Maintenance stays with the client for whom it was announced. An announcement is signed and cannot change, so its readers
 * end it for a monitor at the time that the monitor was handed to another client.
 */
import { uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { Tenures } from '../../platform/store/tenures/index.ts';

/** An occurrence covers the monitor only before `atMs`. */
export interface Departure {
  readonly occurrence: Uuid7;
  readonly monitor: string;
  readonly atMs: number;
}

/** Of these monitors, from the occurrences that end after `afterMs`. An extension is for the same clients as what it extends. */
export async function findDepartures(
  db: Queryable,
  monitors: readonly string[],
  afterMs: number,
): Promise<Departure[]> {
  const tenures = await Tenures.readMoved(db, [...new Set(monitors)]);
  const moved = [...new Set(monitors)].filter((id) => tenures.list(id).length > 1);
  if (moved.length === 0) return [];
  const { rows } = await db.query<{ id: Uuid7; first: Uuid7; monitor: string }>(
    `select id, coalesce(extends, id) as first, monitor
       from maintenance_occurrence, unnest(monitors) as monitor
      where monitor = any($1::text[])
        and coalesce(extends, id) in (select coalesce(extends, id) from maintenance_occurrence where ends_at > $2)`,
    [moved, new Date(afterMs)],
  );
  return rows.flatMap(({ id: occurrence, first, monitor }) => {
    const atMs = tenures.findHandoverMs(monitor, uuid7Time(first));
    return atMs === null ? [] : { occurrence, monitor, atMs };
  });
}

/**
 * SQL for an occurrence `o` and its monitor `m.monitor`: `covered.ends_at` is when it ends for that monitor. The parameter
 * has the departures. Nothing is left of an occurrence that begins after one.
 */
export const joinDepartures = (parameter: string): string =>
  `left join json_to_recordset(${parameter}::json) as d (occurrence uuid, monitor text, "atMs" float8)
     on (d.occurrence, d.monitor) = (o.id, m.monitor)
   join lateral (select least(o.ends_at, to_timestamp(d."atMs" / 1000)) as ends_at) covered on covered.ends_at > o.starts_at`;

/** `select` takes the parameter of `joinDepartures`. Most monitors have no maintenance, and then one statement is enough. */
export async function selectCovered<T extends { readonly monitor: string }>(
  db: Queryable,
  afterMs: number,
  select: (departures: string) => Promise<{ rows: T[] }>,
): Promise<T[]> {
  const { rows } = await select('[]');
  const monitors = rows.map(({ monitor }) => monitor);
  const departures = await findDepartures(db, monitors, afterMs);
  return departures.length === 0 ? rows : (await select(JSON.stringify(departures))).rows;
}

/** Adds to each occurrence that ends after `afterMs` the monitors that it no longer covers. */
export async function addDeparted<
  T extends { readonly id: Uuid7; readonly monitors: readonly string[] },
>(db: Queryable, occurrences: readonly T[], afterMs: number) {
  const all = await findDepartures(
    db,
    occurrences.flatMap(({ monitors }) => monitors),
    afterMs,
  );
  return occurrences.map((one) => ({
    ...one,
    departed: all.filter(({ occurrence }) => occurrence === one.id),
  }));
}
