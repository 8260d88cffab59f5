/** Rotations, with what their calendars said and the overrides made outside their definitions. */
import type { Span } from '@trustmonitor/alerting';
import type { OwnerName, Rotation, Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

export interface StoredRotation {
  readonly definition: Rotation;
  readonly owner: OwnerName | null;
  /** The place in `people` from which turns are counted. */
  readonly turnOffset: number;
  readonly events: readonly Span[];
  /** The events that could not be read, in words. */
  readonly skipped: readonly string[];
  /** Whether its calendar may only be on a public address, because no admin has written it. */
  readonly isPublicOnly: boolean;
  /** Why its calendar could not be read the last time. */
  readonly error: string | null;
  /** The addresses of removed people that it still names. */
  readonly removed: readonly string[];
  /** Oldest first. */
  readonly overrides: readonly (Span & { readonly id: Uuid7 })[];
}

/** By id; null selects all. */
export async function selectRotations(
  db: Queryable,
  ids: readonly string[] | null = null,
): Promise<StoredRotation[]> {
  const { rows } = await db.query<StoredRotation>(
    `select definition, owner, turn_offset as "turnOffset", events, skipped, error, is_public_only as "isPublicOnly",
            array(select email from account
                   where strpos(lower(concat(r.definition, r.events)), '"' || email || '"') > 0
                   group by email having bool_and(removed_at is not null) order by email) as removed,
            (select coalesce(jsonb_agg(jsonb_strip_nulls(jsonb_build_object('id', o.id, 'person', person, 'backup', backup,
                      'fromMs', (extract(epoch from from_at) * 1000)::bigint,
                      'untilMs', (extract(epoch from until_at) * 1000)::bigint)) order by o.id), '[]')
               from rotation_override o where o.rotation = r.id) as overrides
       from rotation r where $1::text[] is null or id = any($1::text[]) order by id`,
    [ids],
  );
  return rows;
}

export async function selectRotationsOwned(
  db: Queryable,
  owner: OwnerName,
  beside: readonly string[],
): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    'select id from rotation where owner = $1 and id <> all($2::text[]) order by id',
    [owner, beside],
  );
  return rows.map(({ id }) => id);
}

export async function upsertRotation(
  tx: Queryable,
  {
    definition: rotation,
    owner,
    isPublicOnly,
    turnOffset,
  }: Pick<StoredRotation, 'definition' | 'owner' | 'isPublicOnly' | 'turnOffset'>,
): Promise<void> {
  await tx.query(
    `insert into rotation as r (id, definition, owner, is_public_only, turn_offset) values ($1, $2, $3, $4, $5)
     on conflict (id) do update set definition = excluded.definition, owner = excluded.owner, turn_offset = $5,
       events = case when r.definition -> 'ical' = excluded.definition -> 'ical'
                     then r.events else '[]' end,
       is_public_only = excluded.is_public_only, tried_at = null, error = null, skipped = '{}'`,
    [rotation.id, rotation, owner, isPublicOnly, turnOffset],
  );
}

export async function updateRotationOwners(
  tx: Queryable,
  ids: readonly string[],
  owner: OwnerName,
) {
  await tx.query('update rotation set owner = $2 where id = any($1::text[])', [ids, owner]);
}

export async function deleteRotation(tx: Queryable, id: string): Promise<void> {
  await tx.query('delete from rotation where id = $1', [id]);
}

export type CalendarSource = Pick<StoredRotation, 'definition' | 'isPublicOnly'>;

/** Those with a calendar that was not tried since `before`. */
export async function selectDueCalendars(db: Queryable, before: Date): Promise<CalendarSource[]> {
  const { rows } = await db.query<CalendarSource>(
    `select definition, is_public_only as "isPublicOnly" from rotation
      where definition ->> 'ical' is not null and (tried_at is null or tried_at < $1)`,
    [before],
  );
  return rows;
}

/** A failure keeps the last events. Does nothing if the rotation has changed since. */
export async function updateCalendar(
  db: Queryable,
  rotation: Rotation,
  { events, skipped, error }: Partial<Pick<StoredRotation, 'events' | 'skipped' | 'error'>>,
): Promise<void> {
  await db.query(
    `update rotation set events = coalesce($3::jsonb, events), error = $4, tried_at = $now,
            skipped = coalesce($5, skipped)
      where id = $1 and definition = $2::jsonb`,
    [
      rotation.id,
      rotation,
      events === undefined ? null : JSON.stringify(events),
      error ?? null,
      skipped,
    ],
  );
}

/** Also forgets those of the rotation that ended a month ago. */
export async function insertOverride(tx: Queryable, rotation: string, span: Span): Promise<Uuid7> {
  const { rows } = await tx.query<{ id: Uuid7 }>(
    `with pruned as (
       delete from rotation_override where rotation = $1 and until_at < $settled - interval '31 days')
     insert into rotation_override (rotation, person, from_at, until_at, backup) values ($1, $2, $3, $4, $5)
     returning id`,
    [rotation, span.person, new Date(span.fromMs), new Date(span.untilMs), span.backup ?? null],
  );
  return (rows[0] as { id: Uuid7 }).id;
}

export async function deleteOverride(tx: Queryable, id: Uuid7): Promise<void> {
  await tx.query('delete from rotation_override where id = $1', [id]);
}

/** Those that have begun stay as a record of the past. Does nothing while another account has the address. */
export async function endOverridesOf(tx: Queryable, email: string): Promise<void> {
  await tx.query(
    `update rotation_override set backup = null
      where backup = $1 and not exists (select from account where email = $1 and removed_at is null)`,
    [email],
  );
  await tx.query(
    `with ending as (
       select id, from_at from rotation_override
        where person = $1 and until_at > $now
          and not exists (select from account where email = $1 and removed_at is null)),
     dropped as (
       delete from rotation_override where id in (select id from ending where from_at >= $now))
     update rotation_override set until_at = $now
      where id in (select id from ending where from_at < $now)`,
    [email],
  );
}
