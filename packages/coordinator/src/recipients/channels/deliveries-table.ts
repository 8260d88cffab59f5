/** Delivery history, read from the outbox. */
import { TrustMonitorError, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { IS_UNDELIVERED, NOT_MISSED } from './outbox-errors.ts';

export interface StoredDelivery {
  readonly id: string;
  /** Insertion order (a bigint), used as the cursor. */
  readonly number: string;
  readonly channel: string;
  readonly incident: Uuid7 | null;
  /** `incident.opened`, `channel.test`, ... */
  readonly type: string;
  readonly createdAt: Date;
  readonly attempts: number;
  readonly lastError: string | null;
  readonly nextAttemptAt: Date;
  readonly state: 'pending' | 'delivered' | 'given_up';
  readonly endedAt: Date | null;
}

/** A message that its service has only queued is still pending. */
const RECEIPTS = 'from outbox_receipt where message = outbox.id';
const COLUMNS = `id, number, split_part(channel, '~', 1) as channel, incident, payload->>'type' as type, created_at as "createdAt",
  attempts, last_error as "lastError",
  coalesce((select min(check_at) ${RECEIPTS}), next_attempt_at) as "nextAttemptAt",
  coalesce(given_up_at, case when not exists (select ${RECEIPTS}) then delivered_at end) as "endedAt",
  case when delivered_at is not null and not exists (select ${RECEIPTS}) then 'delivered'
       when given_up_at is not null then 'given_up' else 'pending' end as state`;

/** One page of a channel's deliveries, newest first. */
export async function selectDeliveryPage(
  db: Queryable,
  channel: string,
  before: string | null,
  limit: number,
): Promise<(StoredDelivery & { readonly payload: unknown })[]> {
  const { rows } = await db.query<StoredDelivery & { payload: unknown }>(
    `select ${COLUMNS}, payload from outbox
      where channel = $1 and ($2::bigint is null or number < $2) order by number desc limit $3`,
    [channel, before, limit],
  );
  return rows;
}

/** The incidents' deliveries, oldest first. */
export async function selectDeliveriesOf(
  db: Queryable,
  incidents: readonly Uuid7[],
  limit: number,
): Promise<StoredDelivery[]> {
  const { rows } = await db.query<StoredDelivery>(
    `select ${COLUMNS} from outbox
      where incident = any($1::uuid[]) or incidents && $1::uuid[]
      order by number limit $2`,
    [incidents, limit],
  );
  return rows;
}

export interface KeyedDelivery extends Pick<
  StoredDelivery,
  'channel' | 'state' | 'attempts' | 'lastError' | 'endedAt'
> {
  /** Of its alerts. */
  readonly keys: readonly string[];
}

/** What was sent about these alerts, oldest first. A key can recur, so those that ended before `sinceMs` are left out. */
export async function selectDeliveriesByKeys(
  db: Queryable,
  keys: readonly string[],
  sinceMs: number,
): Promise<KeyedDelivery[]> {
  if (sinceMs === Infinity) return [];
  const { rows } = await db.query<KeyedDelivery>(
    `select ${COLUMNS}, keys
       from (select * from outbox where delivered_at is null and given_up_at is null
             union all
             select * from outbox where (delivered_at is not null or given_up_at is not null)
                and coalesce(delivered_at, given_up_at) >= $2) as outbox
      where exists (select from unnest(keys) as key where key = any($1::text[])) order by number`,
    [keys, new Date(sinceMs)],
  );
  return rows;
}

export interface DoneDelivery {
  readonly id: string;
  readonly channel: string;
  readonly payload: unknown;
  readonly createdAt: Date;
  /** Null when it was delivered. */
  readonly error: string | null;
}

/** Records a message that was sent directly, and will not be retried. */
export async function insertDone(tx: Queryable, done: DoneDelivery): Promise<StoredDelivery> {
  const { rows } = await tx.query<StoredDelivery>(
    `insert into outbox (id, channel, payload, created_at, attempts, last_error, delivered_at,
                         given_up_at)
     values ($1, $2, $3, $4, 1, $5, case when $5::text is null then $now end,
             case when $5::text is not null then $now end)
     returning ${COLUMNS}`,
    [done.id, done.channel, done.payload, done.createdAt, done.error],
  );
  const [stored] = rows;
  if (stored === undefined) throw new TrustMonitorError('internal', 'a delivery was not recorded');
  return stored;
}

/** Where the test of settings that are not saved is recorded. `receiver` stands for those settings. */
export const unsavedAddress = (channel: string, receiver: string): string =>
  `${channel}~${receiver}`;

/** Makes the tests of exactly these settings deliveries of the channel that is saved with them. */
export async function adoptTests(tx: Queryable, channel: string, receiver: string): Promise<void> {
  await tx.query('update outbox set channel = $1 where channel = $2', [
    channel,
    unsavedAddress(channel, receiver),
  ]);
}

/**
 * What a channel's last 1,000 deliveries said about these monitors: ungrouped, oldest event first. Those
 * that are on their way count too.
 */
export async function selectLastDelivered(
  db: Queryable,
  channel: string,
  monitors: readonly string[],
  exceptId: string | null = null,
): Promise<unknown[]> {
  const { rows } = await db.query<{ message: unknown }>(
    `select one.message
       from (select number, payload from outbox
              where channel = $1 and not is_inbound and id is distinct from $3::uuid
                and (delivered_at is not null or phase = 'sending' or unconfirmed > 0)
              order by number desc limit 1000) o,
            jsonb_array_elements(case when o.payload ->> 'type' = 'alerts.grouped'
                                      then o.payload -> 'alerts' else jsonb_build_array(o.payload) end)
              with ordinality as one (message, place)
      where one.message -> 'monitor' ->> 'id' = any($2::text[])
      order by one.message ->> 'at', o.number, one.place`,
    [channel, monitors, exceptId],
  );
  return rows.map(({ message }) => message);
}

/**
 * The channels whose messages do not arrive: two attempts have failed, or one has failed or
 * hangs after 15 seconds, or a message was given up within the hour. A later delivery ends that.
 */
export async function selectFailingChannels(
  db: Queryable,
  which: 'personal' | 'all' = 'personal',
): Promise<string[]> {
  const { rows } = await db.query<{ channel: string }>(
    `select distinct o.channel
       from (select channel, number from outbox
              where ${IS_UNDELIVERED} and last_error is not null
                and (attempts > 2 or created_at < $now - interval '15 seconds')
              union all
             select channel, number from outbox
              where given_up_at > $now - interval '1 hour' and coalesce(error_code, '') <> all($1::text[])) o
      where ($2 or o.channel like 'person-%') and o.channel not like '%~%'
        and not exists (select from outbox later
                         where later.channel = o.channel and later.number > o.number
                           and later.delivered_at is not null)`,
    [NOT_MISSED, which === 'all'],
  );
  return rows.map(({ channel }) => channel);
}

/** Those of the channels whose last message with one of these keys opened a notice. */
export async function selectAwaitingChannels(
  db: Queryable,
  channels: readonly string[],
  keys: readonly string[],
): Promise<string[]> {
  const { rows } = await db.query<{ channel: string }>(
    `select distinct channel
       from (select distinct on (o.channel, one.key) o.channel, o.payload ->> 'type' as type
               from outbox o, unnest(o.keys) as one (key)
              where o.channel = any($1::text[]) and one.key = any($2::text[])
              order by o.channel, one.key, o.number desc) as latest
      where type in ('monitoring.failing', 'monitoring.unknown')`,
    [channels, keys],
  );
  return rows.map(({ channel }) => channel);
}
