/** The outbox: messages are queued in the transaction that causes them. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { hasRows } from '../../platform/store/has-rows.ts';

/** Takes the self-check's messages, which go nowhere. No channel can have this id. */
export const SELF_CHECK_CHANNEL = '(self-check)';

/** The error of a message that was not sent on purpose. */
export const WITHHELD = 'withheld: the person may no longer see this alert';

export interface NewMessage {
  readonly channels: readonly string[];
  /** Empty for messages about the monitoring itself. */
  readonly incidents: readonly Uuid7[];
  /** A channel's messages that share a key are delivered in order. */
  readonly keys: readonly string[];
  readonly payload: unknown;
  /** The alerts of sources wait behind the channel's other messages. */
  readonly isInbound?: boolean;
}

export async function insertOutbox(
  tx: Queryable,
  { channels, incidents, keys, payload, isInbound = false }: NewMessage,
): Promise<void> {
  if (channels.length === 0) return;
  const [incident = null, ...others] = incidents;
  const isOne = others.length === 0;
  await tx.query(
    `insert into outbox (channel, incident, incidents, keys, payload, is_inbound)
     select channel, $2::uuid, $3::uuid[], $4::text[], $5::jsonb, $6
       from unnest($1::text[]) as channel`,
    [
      channels,
      isOne ? incident : null,
      isOne ? null : incidents,
      keys,
      JSON.stringify(payload),
      isInbound,
    ],
  );
}

export interface OutboxRow {
  /** Stable over all attempts: the receiver's idempotency key. */
  readonly id: string;
  readonly channel: string;
  readonly payload: unknown;
  readonly attempts: number;
  readonly createdAt: Date;
  /** After a partial delivery: the recipients still missing it. Otherwise null. */
  readonly recipients: readonly string[] | null;
}

/**
 * True if no earlier message of the same channel and subject is queued before `w`, so that a recovery
 * never overtakes its alert.
 */
const HAS_TURN = `
  w.delivered_at is null and w.given_up_at is null
  and not exists (
    select from unnest(w.keys) as own (key)
      join outbox_turn e on e.channel = w.channel and e.key = own.key and e.number < w.number)`;

/**
 * Claims a channel's next due message by postponing it for `claimSeconds`, after which another
 * process retries it if this one dies. Null if none is due.
 */
export async function claimOutbox(
  db: Queryable,
  channel: string,
  claimSeconds: number,
): Promise<OutboxRow | null> {
  const { rows } = await db.query<OutboxRow>(
    `update outbox set attempts = attempts + 1,
            next_attempt_at = now() + make_interval(secs => $2)
      where id = (
        select w.id from outbox w
         where w.channel = $1 and w.next_attempt_at <= now() and ${HAS_TURN}
         order by w.is_inbound, w.next_attempt_at, w.number limit 1 for update of w skip locked)
      returning id, channel, payload, attempts, created_at as "createdAt", recipients`,
    [channel, claimSeconds],
  );
  return rows[0] ?? null;
}

/** Makes an unsent message due again, without counting the attempt. */
export async function releaseClaim(db: Queryable, id: string): Promise<void> {
  await db.query(
    `update outbox set attempts = attempts - 1, next_attempt_at = now()
      where id = $1 and delivered_at is null`,
    [id],
  );
}

export async function markDelivered(db: Queryable, id: string): Promise<void> {
  await db.query('update outbox set delivered_at = now(), last_error = null where id = $1', [id]);
}

export interface Failure {
  readonly error: string;
  /** Null to give up. */
  readonly retryInSeconds: number | null;
  /** The recipients that failed in a partial delivery; null if unchanged. */
  readonly refusedFor: readonly string[] | null;
}

export async function markFailed(
  db: Queryable,
  id: string,
  { error, retryInSeconds, refusedFor }: Failure,
): Promise<void> {
  await db.query(
    `update outbox set last_error = $2,
            next_attempt_at = now() + make_interval(secs => coalesce($3::float8, 0)),
            given_up_at = case when $3::float8 is null then now() end,
            recipients = coalesce($4::text[], recipients)
      where id = $1`,
    [id, error.slice(0, 1_000).replaceAll('\0', ''), retryInSeconds, refusedFor],
  );
}

/** Channels with undelivered messages, and when the earliest of each is due. */
export async function selectOutboxDue(
  db: Queryable,
): Promise<{ channel: string; dueInMs: number }[]> {
  const { rows } = await db.query<{ channel: string; due_in_ms: string }>(
    `select waiting.channel,
            greatest(0, extract(epoch from next.next_attempt_at - now()) * 1000)::bigint as due_in_ms
       from (select distinct channel from outbox
              where delivered_at is null and given_up_at is null) as waiting
      cross join lateral (
              select w.next_attempt_at from outbox w
               where w.channel = waiting.channel and ${HAS_TURN}
               order by w.next_attempt_at, w.number limit 1) as next`,
  );
  return rows.map((row) => ({ channel: row.channel, dueInMs: Number(row.due_in_ms) }));
}

export function hasWaitingMessages(db: Queryable): Promise<boolean> {
  return hasRows(db, 'select from outbox where delivered_at is null and given_up_at is null');
}

export async function selectOutboxRow(db: Queryable, id: string): Promise<OutboxRow | null> {
  const { rows } = await db.query<OutboxRow>(
    `select id, channel, payload, attempts, created_at as "createdAt", recipients
       from outbox where id = $1`,
    [id],
  );
  return rows[0] ?? null;
}

/** What a channel's last 1,000 deliveries said about these monitors: ungrouped, oldest event first. */
export async function selectLastDelivered(
  db: Queryable,
  channel: string,
  monitors: readonly string[],
): Promise<unknown[]> {
  const { rows } = await db.query<{ message: unknown }>(
    `select one.message
       from (select number, payload from outbox
              where channel = $1 and delivered_at is not null and not is_inbound
              order by number desc limit 1000) o,
            jsonb_array_elements(case when o.payload ->> 'type' = 'alerts.grouped'
                                      then o.payload -> 'alerts' else jsonb_build_array(o.payload) end)
              with ordinality as one (message, place)
      where one.message -> 'monitor' ->> 'id' = any($2::text[])
      order by one.message ->> 'at', o.number, one.place`,
    [channel, monitors],
  );
  return rows.map(({ message }) => message);
}

/**
 * The personal channels whose messages do not arrive: two attempts have failed, or one has and the
 * receiver puts off the next, or a message was given up within the hour. A later delivery ends that.
 */
export async function selectFailingChannels(db: Queryable): Promise<string[]> {
  const { rows } = await db.query<{ channel: string }>(
    `select distinct o.channel
       from (select channel, number from outbox
              where delivered_at is null and given_up_at is null and last_error is not null
                and (attempts > 2 or created_at < now() - interval '15 seconds')
              union all
             select channel, number from outbox
              where given_up_at > now() - interval '1 hour' and last_error is distinct from $1) o
      where o.channel like 'person-%'
        and not exists (select from outbox later
                         where later.channel = o.channel and later.number > o.number
                           and later.delivered_at is not null)`,
    [WITHHELD],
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
