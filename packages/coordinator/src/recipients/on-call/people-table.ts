/** What on-call stores of people: their channels, and the version of their calendar's address. */
import type { ChatUser } from '@trustmonitor/channels';
import type { Channel, OwnerName, Uuid7 } from '@trustmonitor/protocol';
import {
  TOKEN_COLUMNS,
  toToken,
  type StoredToken,
  type TokenRow,
} from '../../platform/accounts/permissions-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { hasRows } from '../../platform/store/has-rows.ts';
import { MAY_STAND_IN } from '../../platform/store/channels.ts';

export interface PersonalRow {
  readonly id: string;
  readonly afterMs: number;
  readonly definition:
    | { readonly by: 'mail' | 'sms' | 'call'; readonly to: string }
    | { readonly by: 'channel'; readonly channel: Channel };
  readonly sealedSecrets: Readonly<Record<string, string>>;
  /** Null if the person added it. */
  readonly filed: { readonly id: string; readonly owner: OwnerName | null } | null;
}

export interface PersonRow {
  readonly id: Uuid7;
  readonly name: string;
  readonly email: string | null;
  readonly token: StoredToken;
  /** By the identity provider, since their last sign-in. */
  readonly isRefused?: boolean;
  readonly calendarVersion: number;
  /** The rotations whose present shift they were notified of; null unless they ask for that. */
  readonly announced: readonly string[] | null;
  /** The outages that page them. `unrouted` counts only for those who stood in: see `listVolunteers`. */
  readonly pagedFor: 'all' | 'unrouted' | 'routed' | null;
  readonly chatUsers: readonly (ChatUser & { readonly link: Uuid7 })[];
  /** In their order. */
  readonly rows: readonly PersonalRow[];
}

/**
 * Everybody whose access was not taken away. The token of somebody from the identity provider expires
 * with their session, which ends no shift. An invited account comes before the provider's of the same
 * address.
 */
export async function selectPeople(db: Queryable): Promise<PersonRow[]> {
  const { rows } = await db.query<TokenRow & { person: Omit<PersonRow, 'token'> }>(
    `select ${TOKEN_COLUMNS},
            jsonb_build_object('id', a.id, 'name', a.name, 'email', a.email,
              'isRefused', a.refused_at is not null,
              'calendarVersion', a.calendar_version, 'announced', a.announced_rotations,
              'pagedFor', coalesce(a.paged_for, case when ${MAY_STAND_IN} then 'unrouted' end),
              'chatUsers', (select coalesce(jsonb_agg(jsonb_build_object('link', u.id, 'service', u.service,
                                     'issuer', u.issuer, 'id', u.subject, 'name', u.name) order by u.id), '[]')
                              from chat_user u where u.account = a.id),
              'rows', (select coalesce(jsonb_agg(jsonb_build_object('id', c.id, 'afterMs', after_ms,
                                'definition', definition, 'sealedSecrets', sealed_secrets,
                                'filed', case when filed_id is not null then
                                  jsonb_build_object('id', filed_id, 'owner', c.owner) end)
                                order by after_ms, c.created_at, c.id), '[]')
                         from personal_channel c where c.account = a.id)) as person
       from account a join token on token.id = a.token_id
      where a.removed_at is null and token.revoked_at is null order by a.person_id nulls first, a.id`,
  );
  return rows.map(({ person, ...token }) => ({ ...person, token: toToken(token) }));
}

export async function insertPersonalChannel(tx: Queryable, account: Uuid7, row: PersonalRow) {
  await tx.query(
    `insert into personal_channel (id, account, after_ms, definition, sealed_secrets, filed_id, owner)
     values ($1, $2, $3, $4, $5, $6, $7)`,
    [
      row.id,
      account,
      row.afterMs,
      row.definition,
      row.sealedSecrets,
      row.filed?.id,
      row.filed?.owner,
    ],
  );
}

export async function updatePersonalDelay(tx: Queryable, id: string, afterMs: number) {
  await tx.query('update personal_channel set after_ms = $2 where id = $1', [id, afterMs]);
}

export async function deletePersonalChannel(tx: Queryable, id: string): Promise<void> {
  await tx.query('delete from personal_channel where id = $1', [id]);
}

export async function raiseCalendarVersion(tx: Queryable, account: Uuid7): Promise<void> {
  await tx.query('update account set calendar_version = calendar_version + 1 where id = $1', [
    account,
  ]);
}

export async function updatePagedFor(tx: Queryable, account: Uuid7, to: PersonRow['pagedFor']) {
  await tx.query('update account set paged_for = $2 where id = $1', [account, to]);
}

/** Also those of removed people, which nothing selects. */
export async function deleteFiledChannel(tx: Queryable, filedId: string): Promise<void> {
  await tx.query('delete from personal_channel where filed_id = $1', [filedId]);
}

export async function updateFiledOwners(tx: Queryable, ids: readonly string[], owner: OwnerName) {
  await tx.query('update personal_channel set owner = $2 where filed_id = any($1::text[])', [
    ids,
    owner,
  ]);
}

export function hasShiftNotices(db: Queryable): Promise<boolean> {
  return hasRows(db, 'select from account where announced_rotations is not null', [], {
    isCacheable: true,
  });
}

/** False if it has changed since `before` was read. */
export async function swapAnnounced(
  tx: Queryable,
  account: Uuid7,
  before: PersonRow['announced'],
  after: PersonRow['announced'],
): Promise<boolean> {
  const { rowCount } = await tx.query(
    `update account set announced_rotations = $3
      where id = $1 and announced_rotations is not distinct from $2`,
    [account, before, after],
  );
  return rowCount === 1;
}
