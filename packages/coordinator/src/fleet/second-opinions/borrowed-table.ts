/** Which borrowed places are switched on, and where the functions are. */
import { formatTimestamp } from '@trustmonitor/protocol';
import { selectRecentLeaves } from '../../platform/store/rounds/index.ts';
import type { Queryable } from '../../platform/store/database.ts';

export interface PlaceId {
  readonly kind: 'relay' | 'function';
  readonly name: string;
}

export interface StoredPlace extends PlaceId {
  readonly enabled: boolean;
  readonly url: string | null;
  readonly wasReached: boolean;
}

export async function selectPlaces(db: Queryable): Promise<StoredPlace[]> {
  const { rows } = await db.query<StoredPlace>(
    'select kind, name, enabled, url, was_reached as "wasReached" from borrowed_place',
  );
  return rows;
}

/** Returns whether anything changed. */
export async function upsertPlace(
  tx: Queryable,
  { kind, name, enabled, url }: Omit<StoredPlace, 'wasReached'>,
): Promise<boolean> {
  const { rows } = await tx.query(
    `insert into borrowed_place as p (kind, name, enabled, url) values ($1, $2, $3, $4)
     on conflict (kind, name) do update set enabled = excluded.enabled, url = excluded.url
      where (p.enabled, p.url) is distinct from (excluded.enabled, excluded.url)
     returning name`,
    [kind, name, enabled, url],
  );
  return rows.length > 0;
}

export async function notePlaceReached(db: Queryable, { kind, name }: PlaceId): Promise<void> {
  await db.query(
    `insert into borrowed_place (kind, name, enabled, was_reached) values ($1, $2, false, true)
     on conflict (kind, name) do update set was_reached = true`,
    [kind, name],
  );
}

const ANSWERS_READ = 200;

/** The addresses that have answered any check lately, in rounds that opened after a time. */
export async function selectAnsweringAddresses(db: Queryable, sinceMs: number): Promise<string[]> {
  return (await selectRecentLeaves(db, sinceMs, ANSWERS_READ)).flatMap((leaf) => {
    const { response } = JSON.parse(leaf) as { response: { address: string | null } | null };
    return response?.address ?? [];
  });
}

/** Whether a channel of these types has taken a message after a time. */
export async function selectHasDelivered(
  db: Queryable,
  types: readonly string[],
  sinceMs: number,
): Promise<boolean> {
  const { rows } = await db.query(
    `select 1 from outbox o join channel c on c.id = o.channel
      where o.delivered_at is not null and coalesce(o.delivered_at, o.given_up_at) > $1::timestamptz
        and c.definition->>'type' = any($2::text[]) limit 1`,
    [formatTimestamp(sinceMs), types],
  );
  return rows.length > 0;
}
