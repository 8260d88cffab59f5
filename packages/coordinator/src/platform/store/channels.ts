/**
 * Shared channels. A limited one (`only`) is a row of `limited_channel`, so that whatever asks for "every channel" leaves it
 * out: notices, fallbacks, the carriers of people's mail, and all of the previous release.
 */
import { invalidInput } from '../runtime/input-errors.ts';
import type { Channel, OwnerName, Uuid7 } from '@trustmonitor/protocol';
import { withClient } from './clients-table.ts';
import type { Queryable } from './database.ts';
import { changeOutlet } from './tenures/index.ts';

export interface StoredChannel {
  readonly definition: Channel;
  /** Values of the secrets that the definition refers to, by name. */
  readonly sealedSecrets: Readonly<Record<string, string>>;
  /** The id of a personal channel. Its definition keeps the id that its secrets are sealed for. */
  readonly alias?: string;
  /** The person whose channel it is. */
  readonly account?: Uuid7;
  /** Whether it may reach only public addresses. */
  readonly isPublicOnly?: boolean;
}

export const channelIdOf = ({ alias, definition }: StoredChannel): string => alias ?? definition.id;

interface Row {
  definition: Channel;
  sealed_secrets: Record<string, string>;
}

const toStored = (row: Row): StoredChannel => ({
  definition: row.definition,
  sealedSecrets: row.sealed_secrets,
});

/** The previous release may have given a limited channel's id to a new channel, which then replaces it. */
const LIMITED = `(select id, ${withClient('definition')} as definition, sealed_secrets, receiver, owner
  from limited_channel where id not in (select id from channel))`;

export const ANY_CHANNEL = `(
  select id, definition, sealed_secrets, owner from channel
   union all select id, definition, sealed_secrets, owner from ${LIMITED} as limited) as any_channel`;

/** Limited ones too. */
export async function selectChannels(db: Queryable): Promise<Channel[]> {
  const { rows } = await db.query<{ definition: Channel }>(
    `select definition from ${ANY_CHANNEL} order by id`,
  );
  return rows.map((row) => row.definition);
}

/** By id, for those that have a name. */
export async function selectChannelNames(db: Queryable): Promise<Map<string, string>> {
  const { rows } = await db.query<{ id: string; name: string }>(
    `select id, definition ->> 'name' as name from ${ANY_CHANNEL} where definition ? 'name'`,
    [],
    { isCacheable: true },
  );
  return new Map(rows.map(({ id, name }) => [id, name]));
}

export interface Receiver extends Pick<Channel, 'id' | 'type'> {
  /** Equal for channels that differ only in id; null if unknown. */
  readonly receiver: string | null;
  readonly by?: string | null;
}

/** It rings, and leaves nothing to read. */
export const isCall = (channel: Pick<Receiver, 'type' | 'by'>): boolean => channel.by === 'call';

/** An account through which people's own channels send. It has no recipient, so it is notified of nothing. */
export const isOnlyCarrier = ({ definition }: Pick<StoredChannel, 'definition'>): boolean =>
  definition.type === 'twilio' && definition.to === undefined;

/** Without those that are only carriers. */
export async function selectReceivers(db: Queryable): Promise<Receiver[]> {
  const { rows } = await db.query<Receiver>(
    `select id, definition ->> 'type' as type, receiver, definition ->> 'by' as by from channel
      where definition ->> 'type' <> 'twilio' or definition ? 'to' order by id`,
    [],
    { isCacheable: true },
  );
  return rows;
}

export interface LimitedChannel extends StoredChannel {
  /** See `Receiver`. */
  readonly receiver: string;
}

export async function selectLimitedChannels(db: Queryable): Promise<LimitedChannel[]> {
  const { rows } = await db.query<LimitedChannel>(
    `select definition, sealed_secrets as "sealedSecrets", receiver from ${LIMITED} as limited order by id`,
    [],
    { isCacheable: true },
  );
  return rows;
}

/** Without the limited ones. */
export async function selectSealedChannels(db: Queryable): Promise<StoredChannel[]> {
  const { rows } = await db.query<Row>(
    'select definition, sealed_secrets from channel order by id',
    [],
    { isCacheable: true },
  );
  return rows.map(toStored);
}

export async function selectChannel(db: Queryable, id: string): Promise<StoredChannel | null> {
  const { rows } = await db.query<Row>(
    `select definition, sealed_secrets from ${ANY_CHANNEL} where id = $1`,
    [id],
  );
  const [stored] = rows.map(toStored);
  return stored ?? null;
}

/** Limited ones too. */
export async function selectMailChannels(db: Queryable): Promise<StoredChannel[]> {
  const { rows } = await db.query<Row>(
    `select definition, sealed_secrets from ${ANY_CHANNEL} where definition ->> 'type' = 'email'`,
  );
  return rows.map(toStored);
}

export interface EmailChannel extends StoredChannel {
  /** The token of the admin who wrote or approved these settings. */
  readonly approvedBy: Uuid7 | null;
}

/** In order of id. */
export async function selectEmailChannels(db: Queryable): Promise<EmailChannel[]> {
  const { rows } = await db.query<Row & { approved_by: Uuid7 | null }>(
    `select definition, sealed_secrets, token.uid as approved_by
       from channel left join token on token.id = channel.approved_by
      where definition ->> 'type' = 'email' order by channel.id`,
  );
  return rows.map((row) => ({ ...toStored(row), approvedBy: row.approved_by }));
}

/** False if that token has approved it already. */
export async function approveChannel(tx: Queryable, id: string, token: Uuid7): Promise<boolean> {
  const { rowCount } = await tx.query(
    `update channel set approved_by = token.id from token
      where channel.id = $1 and token.uid = $2 and approved_by is distinct from token.id`,
    [id, token],
  );
  return rowCount === 1;
}

export interface OwnedChannel extends StoredChannel {
  /** The owner that first applied it as code, or null. */
  readonly owner: OwnerName | null;
}

export async function selectChannelsById(
  db: Queryable,
  ids: readonly string[],
): Promise<Map<string, OwnedChannel>> {
  const { rows } = await db.query<Row & { owner: OwnerName | null }>(
    `select definition, sealed_secrets, owner from ${ANY_CHANNEL} where id = any($1::text[])`,
    [ids],
  );
  return new Map(rows.map((row) => [row.definition.id, { ...toStored(row), owner: row.owner }]));
}

/** The sorted ids of the owner's channels, except `beside`. */
export async function selectChannelsOwned(
  db: Queryable,
  owner: OwnerName,
  beside: readonly string[],
): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    `select id from ${ANY_CHANNEL} where owner = $1 and id <> all($2::text[]) order by id`,
    [owner, beside],
  );
  return rows.map(({ id }) => id);
}

export async function updateChannelOwners(
  tx: Queryable,
  ids: readonly string[],
  owner: OwnerName,
): Promise<void> {
  await tx.query(
    `with limited as (update limited_channel set owner = $2 where id = any($1::text[]))
     update channel set owner = $2 where id = any($1::text[])`,
    [ids, owner],
  );
}

/** The monitors, SLOs, SLAs and status pages that name the channel, by the names of their kinds. */
export async function selectChannelUsers(
  db: Queryable,
  channel: string,
): Promise<{ kind: string; id: string }[]> {
  const { rows } = await db.query<{ kind: string; id: string }>(
    `select 'monitor' as kind, m.id from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.deleted_at is null and r.definition->'alerts' @> $1::jsonb
      union all select 'slo', id from slo where definition->'alerts' @> $1::jsonb
      union all select 'sla', id from sla where spec #>> '{email,channel}' = $2
      union all select 'status_page', id from status_page where definition->'updates'->>'channel' = $2
      order by id`,
    [JSON.stringify([{ notify: channel }]), channel],
  );
  return rows;
}

/** One page in order of id, beginning after `after`. */
export async function selectChannelPage(
  db: Queryable,
  after: string,
  limit: number,
): Promise<Channel[]> {
  const { rows } = await db.query<{ definition: Channel }>(
    `select definition from ${ANY_CHANNEL} where id > $1 order by id limit $2`,
    [after, limit],
  );
  return rows.map((row) => row.definition);
}

/** Whether account `a` has a channel, while no shared one gets every alert. People then stand in for one. */
export const MAY_STAND_IN = `exists (select from personal_channel where account = a.id) and not exists (
  select from channel c where (c.definition ->> 'type' <> 'twilio' or c.definition ? 'to')
     and not exists (select from team where c.id = any(team.channels)))`;

/** Ends the approval of the earlier settings. Those who stood in for a shared channel keep their pages. */
export async function upsertChannel(
  tx: Queryable,
  { definition, sealedSecrets }: StoredChannel,
  receiver: string,
): Promise<void> {
  const values = [definition.id, definition, sealedSecrets, receiver];
  const upsert = definition.only === undefined ? upsertShared : upsertLimited;
  await changeOutlet(tx, `channel/${definition.id}`, () => upsert(tx, values));
}

async function upsertShared(tx: Queryable, values: unknown[]): Promise<void> {
  await tx.query(
    `update account a set paged_for = 'unrouted' where paged_for is null and ${MAY_STAND_IN}`,
  );
  await tx.query(
    `with moved as (delete from limited_channel where id = $1 returning owner)
     insert into channel (id, definition, sealed_secrets, receiver, owner) values ($1, $2, $3, $4, (select owner from moved))
     on conflict (id) do update set definition = excluded.definition,
       sealed_secrets = excluded.sealed_secrets, receiver = excluded.receiver, updated_at = $now,
       approved_by = null`,
    values,
  );
}

async function upsertLimited(tx: Queryable, values: unknown[]): Promise<void> {
  await tx.query(
    `with moved as (delete from channel where id = $1 returning owner)
     insert into limited_channel (id, definition, sealed_secrets, receiver, owner, client, is_assigned)
     values ($1, $2::jsonb - 'client', $3, $4, (select owner from moved), $2::jsonb ->> 'client', true)
     on conflict (id) do update set definition = excluded.definition, client = excluded.client, is_assigned = true,
       sealed_secrets = excluded.sealed_secrets, receiver = excluded.receiver, updated_at = $now`,
    values,
  );
}

export async function deleteChannel(tx: Queryable, id: string): Promise<void> {
  await changeOutlet(tx, `channel/${id}`, () =>
    tx.query(
      'with limited as (delete from limited_channel where id = $1) delete from channel where id = $1',
      [id],
    ),
  );
}

/** Why a route, `alerts` or a fallback cannot name the channel; null if they can. */
export function whyNotRoutable(
  id: string,
  channels: readonly Pick<Channel, 'id' | 'only'>[],
): string | null {
  const channel = channels.find((one) => one.id === id);
  if (channel === undefined) return `there is no channel ${id}`;
  if (channel.only === undefined) return null;
  return `${id} is a limited channel, which gets the outages of its monitors without being named: remove it here`;
}

export async function requireEmailChannel(db: Queryable, id: string | undefined, where: string) {
  if (id === undefined || (await selectChannel(db, id))?.definition.type === 'email') return;
  const hint = 'Add it under Channels first. `trustmonitor channels` lists existing ones.';
  throw invalidInput(where, `there is no email channel ${id}`, hint);
}
