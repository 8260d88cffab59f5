/** Deleted monitors, with what restoring them needs. */
import { RESTORABLE_DAYS, type Monitor, type OwnerName } from '@trustmonitor/protocol';
import { partsOf } from '../../../platform/runtime/parts.ts';
import { IS_CURRENT } from '../../../platform/store/clients-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { SEARCHED_TEXT } from '../../../platform/store/monitor-lists.ts';
import { readDefinition, type DefinitionRow } from '../../../platform/store/revisions.ts';
import { TEAMS } from '../../../platform/store/selectable-table.ts';

export interface Deleted {
  readonly definition: Monitor;
  readonly sealedSecrets: Readonly<Record<string, string>>;
  readonly teams: string[];
  readonly deletedAt: Date;
  readonly restorableUntil: Date;
  readonly isExpired: boolean;
  readonly owner: OwnerName | null;
  /** The name that its group has today. */
  readonly group: string | null;
  readonly client: { readonly id: string; readonly name: string; readonly isGone: boolean } | null;
  /** Whether its deletion closed an incident. */
  readonly wasDown: boolean;
}

const UNTIL = `(m.deleted_at + interval '${RESTORABLE_DAYS * 24} hours')`;

const FROM = `monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
  where m.deleted_at is not null`;

/**
 * SQL on `client c`. A client that ended with its last monitor returns with it, unless a newer one has taken its
 * selector or its id, for which `freeClientId` leaves a UUID.
 */
const IS_GONE = `(c.removed_at is not null or not ${IS_CURRENT} and (c.id ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$'
  or c.selector in (select selector from client c where ${IS_CURRENT})) is true)`;

async function selectPart(db: Queryable, ids: readonly string[]): Promise<Deleted[]> {
  const { rows } = await db.query<DefinitionRow & Omit<Deleted, 'definition'>>(
    `select r.definition, r.judgements, r.regions, r.sealed_secrets as "sealedSecrets", ${TEAMS},
            m.deleted_at as "deletedAt", ${UNTIL} as "restorableUntil", ${UNTIL} <= $now as "isExpired",
            m.former_owner as owner,
            coalesce((select g.name from tenure t left join monitor_group g on g.id = t.group_id
                       where t.monitor = m.id and t.last_revision = m.revision limit 1),
                     r.definition ->> 'group') as "group",
            (select jsonb_build_object('id', c.id, 'name', c.name, 'isGone', ${IS_GONE})
               from client c where c.id = m.client) as client,
            coalesce((select resolved_at >= m.deleted_at from incident
                       where monitor = m.id order by id desc limit 1), false) as "wasDown"
       from ${FROM} and m.id = any($1::text[])`,
    [ids],
  );
  return rows.map(({ definition, judgements, regions, ...row }) => ({
    ...row,
    definition: readDefinition({ definition, judgements, regions }),
  }));
}

/** Those of `ids` that are deleted, however long ago, by id. */
export async function selectDeletedMonitors(
  db: Queryable,
  ids: readonly string[],
): Promise<Map<string, Deleted>> {
  const found = new Map<string, Deleted>();
  for (const part of partsOf(ids))
    for (const one of await selectPart(db, part)) found.set(one.definition.id, one);
  return found;
}

export interface DeletedFilter {
  /** Case-insensitive substring of the id, name, group or target. */
  readonly text: string | null;
  /** The ids that the caller may see; null for all. */
  readonly among: readonly string[] | null;
}

const MATCHING = `${FROM} and ${UNTIL} > $now
  and ($1::text is null or strpos(${SEARCHED_TEXT}, lower($1)) > 0) and ($2::text[] is null or m.id = any($2))`;

/** Ascends from the latest deletion, and by id within one. */
const PLACE = `(concat(lpad((1e16 - extract(epoch from m.deleted_at) * 1e6)::bigint::text, 16, '0'), ' ', m.id) collate "C")`;

export const PLACE_PATTERN = /^\d{16} [a-z0-9-]{1,63}$/;

/** One page of those that are still kept for restoring. */
export async function selectDeletedPlaces(
  db: Queryable,
  { text, among }: DeletedFilter,
  after: string | null,
  limit: number,
): Promise<{ id: string; place: string }[]> {
  const { rows } = await db.query<{ id: string; place: string }>(
    `select m.id, ${PLACE} as place from ${MATCHING} and ($3::text is null or ${PLACE} > $3)
      order by place limit $4`,
    [text, among, after, limit],
  );
  return rows;
}

export async function countDeleted(db: Queryable, { text, among }: DeletedFilter): Promise<number> {
  const { rows } = await db.query<{ n: number }>(`select count(*)::int as n from ${MATCHING}`, [
    text,
    among,
  ]);
  return rows[0]?.n ?? 0;
}

export async function restoreOwners(tx: Queryable, ids: readonly string[]): Promise<void> {
  await tx.query(
    `update monitor set owner = former_owner, former_owner = null
      where id = any($1::text[]) and former_owner is not null`,
    [ids],
  );
}
