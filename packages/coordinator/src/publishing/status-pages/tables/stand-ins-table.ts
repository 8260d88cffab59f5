/**
 * A monitor that nobody has named is called by its address, and its id repeats that. An address may be internal, and
 * its path may hold a key, so visitors get a number in place of both.
 */
import { isPublicName } from '@trustmonitor/probes';
import { newIdOf, slugOf } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';

export interface StandIns {
  /** Set if its name is an address: its place among all monitors, by age. */
  readonly number?: number;
  /** Set if its id was derived from an address. No id has an underscore, so it is nobody else's. */
  readonly publicId?: string;
}

interface Row {
  readonly id: string;
  readonly number: number;
  readonly firstName: string;
  /** Its first and its present name, as far as they occur in their checks. */
  readonly inCheck: readonly string[];
}

/** With a scheme, a port or a path, or an IP address. */
const ADDRESS =
  /^(?:\w+:\/\/|(?:[a-z][\w.-]*|\[[\da-f:]+\]):\d{2,5}(?:\/|$)|[a-z\d-]+(?:\.[a-z\d-]+)+[/:]\S|\d+(?:\.\d+){3}$)/;
const HOST = /^[\p{L}\d-]+(?:\.[\p{L}\d-]+)+$/u;
/** A namesake's id keeps less of the name. */
const SHARED_ID_CHARS = 52;

/** People call a site by its public name, as in `shop.example`, so that stays. */
const isAddress = (name: string, { inCheck }: Row): boolean =>
  HOST.test(name) && isPublicName(name) ? false : ADDRESS.test(name) || inCheck.includes(name);

const hasDerivedId = (row: Row): boolean =>
  isAddress(row.firstName, row) &&
  [slugOf, newIdOf].some((derive) =>
    row.id.startsWith(derive(row.firstName).slice(0, SHARED_ID_CHARS)),
  );

export async function withStandIns<T extends { readonly id: string; readonly name: string }>(
  db: Queryable,
  monitors: readonly T[],
): Promise<(T & StandIns)[]> {
  if (monitors.length === 0) return [];
  const { rows } = await db.query<Row>(
    `select m.id, m.number::int, coalesce(min(name) filter (where r.revision = 1), '') as "firstName",
            coalesce(array_agg(name) filter (where strpos(lower(r.definition ->> 'check'), '//' || lower(name)) > 0
                                                or strpos(lower(r.definition ->> 'check'), '"' || lower(name) || '"') > 0), '{}') as "inCheck"
       from (select id, revision, row_number() over (order by created_at, id) as number from monitor) m
       join monitor_revision r on r.monitor = m.id and r.revision in (1, m.revision),
            lateral (select r.definition ->> 'name' as name) as named
      where m.id = any($1) and name ~ '[./:]' group by m.id, m.number`,
    [monitors.map(({ id }) => id)],
  );
  const byId = new Map(rows.map((row) => [row.id, row]));
  return monitors.map((monitor) => {
    const row = byId.get(monitor.id);
    if (row === undefined) return monitor;
    return {
      ...monitor,
      ...(isAddress(monitor.name, row) && { number: row.number }),
      ...(hasDerivedId(row) && { publicId: `service_${row.number}` }),
    };
  });
}
