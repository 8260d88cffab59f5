/** Alerts that were routed in memory, until the router has taken them up. */
import {
  fromStoredAlert,
  toStoredAlert,
  type CarriedAlert,
  type StoredAlert,
} from '@trustmonitor/alerting/routing';
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../platform/store/database.ts';

/** An outage whose incident has not opened by then is paged again. */
export const CARRIED_FOR_MS = 900_000;

export interface Carried extends CarriedAlert {
  /** Set for an outage that has no incident. */
  readonly monitor: string | null;
  /** It had one, until the database went back. */
  readonly isLost?: true;
}

export async function insertCarried(tx: Queryable, all: readonly Carried[]): Promise<void> {
  await tx.query(
    `insert into carried_alert (key, monitor, carried, opened_at)
     select one #>> '{state,facts,key}', one ->> 'monitor', one,
            to_timestamp((one #>> '{state,openedAtMs}')::float8 / 1000)
       from jsonb_array_elements($1::jsonb) with ordinality as given (one, n) order by n`,
    [JSON.stringify(all.map((one) => ({ ...one, state: toStoredAlert(one.state) })))],
  );
}

export async function selectCarried(tx: Queryable): Promise<{ id: string; carried: Carried }[]> {
  const { rows } = await tx.query<{
    id: string;
    carried: Omit<Carried, 'state'> & { state: StoredAlert };
  }>(
    `select id, carried from carried_alert
      where carried is not null and stored_at > $now - make_interval(secs => $1) order by id`,
    [CARRIED_FOR_MS / 1_000],
  );
  return rows.map(({ id, carried }) => ({
    id,
    carried: { ...carried, state: fromStoredAlert(carried.state) },
  }));
}

/** `taken`: by the id of each row, the incident that continues its outage. */
export async function markTaken(
  tx: Queryable,
  taken: ReadonlyMap<string, string | null>,
): Promise<void> {
  if (taken.size === 0) return;
  await tx.query(
    `update carried_alert c set carried = null, incident = given.incident
       from unnest($1::bigint[], $2::uuid[]) as given (id, incident) where c.id = given.id`,
    [[...taken.keys()], [...taken.values()]],
  );
}

/** The incidents that continue the outages which these monitors had at that time. */
export async function selectContinuations(
  db: Queryable,
  monitors: readonly string[],
  atMs: number,
): Promise<Uuid7[]> {
  const { rows } = await db.query<{ incident: Uuid7 }>(
    // Each coordinator has its own times for an outage, so a message may be a little outside them.
    `select distinct incident from carried_alert
      where incident is not null and monitor = any($1::text[])
        and $2 between opened_at - interval '5 seconds' and stored_at + interval '5 seconds'`,
    [monitors, new Date(atMs)],
  );
  return rows.map(({ incident }) => incident);
}

/** People have got its recovery, so the monitor's next incident must page them. */
export async function dropCarried(tx: Queryable, key: string): Promise<void> {
  await tx.query('update carried_alert set carried = null where key = $1 and monitor is not null', [
    key,
  ]);
}

export async function pruneCarried(db: Queryable, days: number): Promise<void> {
  await db.query(
    'delete from carried_alert where stored_at < $settled - make_interval(days => $1)',
    [days],
  );
}
