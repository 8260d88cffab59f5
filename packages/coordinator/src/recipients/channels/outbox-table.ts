/** The outbox: messages are queued in the transaction that causes them. */
import type { Inbox } from '@trustmonitor/alerting';
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { hasRows } from '../../platform/store/has-rows.ts';
import { UNFLUSHED } from '../../platform/store/unflushed.ts';
import { NEVER_SENT, type OutboxError } from './outbox-errors.ts';

/** Takes the self-check's messages, which go nowhere. No channel can have this id. */
export const SELF_CHECK_CHANNEL = '(self-check)';
const UNFLUSHED_IF_STAGED = `case when channel = '${SELF_CHECK_CHANNEL}' then ${UNFLUSHED} end`;

/** What the router has decided about a message. Later changes of the routing do not change it. */
export interface OwedRecord {
  /** How its reader is paged. Null if it is no page: for a client, or for a chat or a webhook beside channels that wake people. */
  readonly to: Inbox['kind'] | null;
  /** By the keys of the message. */
  readonly alerts: Readonly<Record<string, OwedAlert>>;
}

export interface OwedAlert {
  /** The router's. A pager may know the alert by another, and an outage without an incident travels as a notice. */
  readonly key: string;
  /** The members of its group whose own pages, or recoveries, were left out for this one. */
  readonly standsFor?: readonly string[];
  /** The message opens the alert for its reader. */
  readonly isFirst?: true;
}

export interface NewMessage {
  readonly channels: readonly string[];
  /** Empty for messages about the monitoring itself. */
  readonly incidents: readonly Uuid7[];
  /** A channel's messages that share a key never arrive out of order. */
  readonly keys: readonly string[];
  readonly payload: unknown;
  /** The alerts of sources wait behind the channel's other messages. */
  readonly isInbound?: boolean;
  /** Default: all of the channel's. */
  readonly recipients?: readonly string[] | undefined;
  readonly owed?: OwedRecord | undefined;
}

export const insertOutbox = (tx: Queryable, message: NewMessage): Promise<void> =>
  insertOutboxInOrder(tx, [message]);

/** Also retries at once the messages that the new ones have to wait for. */
export async function insertOutboxInOrder(
  tx: Queryable,
  messages: readonly NewMessage[],
): Promise<void> {
  const rows = messages.flatMap(
    ({ channels, incidents, keys, payload, recipients, owed, isInbound = false }) => {
      const about = incidents.length > 1 ? { incidents } : { incident: incidents[0] };
      return channels.map((channel) => ({
        channel,
        ...about,
        keys,
        payload,
        recipients,
        owed,
        is_inbound: isInbound,
      }));
    },
  );
  if (rows.length === 0) return;
  await tx.query(
    `with m as (
       select * from rows from (jsonb_to_recordset($1::jsonb) as (
           channel text, incident uuid, incidents uuid[], keys text[], payload jsonb, is_inbound boolean,
           recipients text[], owed jsonb))
         with ordinality),
     hurried as (
       update outbox set next_attempt_at = $now
        where id in (select o.id from outbox_turn e join outbox o using (channel, number)
                      where e.channel = any($2::text[]) and e.key = any($3::text[])
                        and (e.yields_until is null or e.yields_until <= $now)
                        and o.phase = 'backoff' and o.next_attempt_at > $now
                        and exists (select from m where m.channel = e.channel and e.key = any(m.keys))
                        for update of o skip locked))
     insert into outbox (channel, incident, incidents, keys, payload, is_inbound, recipients, owed, created_at, next_attempt_at)
     select channel, incident, incidents, keys, payload, is_inbound, recipients, owed, $now, $now from m order by ordinality`,
    [
      JSON.stringify(rows),
      [...new Set(rows.map(({ channel }) => channel))],
      [...new Set(messages.flatMap(({ keys }) => keys))],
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

export interface ClaimedRow extends OutboxRow {
  /** Insertion order, a bigint. */
  readonly number: string;
  /** Null if the router of this release has not written the message. */
  readonly owed: OwedRecord | null;
  readonly isRedial: boolean;
  /** See `Message` of `@trustmonitor/channels`. */
  readonly hasClosed: boolean;
  /** The earlier attempts that reached the receiver and got no answer. */
  readonly unconfirmed: number;
  /** The ids of the earlier messages about the same that it goes ahead of. */
  readonly passes: readonly string[];
  /** The ids of the later ones that have gone ahead of it. */
  readonly passedBy: readonly string[];
}

/** Names one attempt, so that a process which has lost its claim cannot undo the next. */
export type Claim = Pick<OutboxRow, 'id' | 'attempts'>;

/**
 * True if every earlier message of the same channel and subject as `w` is done, or yields its turn.
 *
 * `offset 0` keeps it one look-up in the index for each key. A storm comes when the statistics say that nothing waits, and as a
 * join PostgreSQL would then compare each waiting message with every other.
 */
const HAS_TURN = `
  w.delivered_at is null and w.given_up_at is null
  and not exists (
    select from unnest(w.keys) as own (key)
     where exists (
       select from outbox_turn e
        where e.channel = w.channel and e.key = own.key and e.number < w.number
          and (e.yields_until is null or e.yields_until <= $now)
       offset 0))`;

/** Joins `outbox_turn t` to a message `m`. */
const OWN_TURNS = 't.channel = m.channel and t.key = any(m.keys) and t.number = m.number';

export interface ClaimLimits {
  /** The ids of messages that this process is still sending. */
  readonly except?: readonly string[];
  /** Leaves out retries and the alerts of sources. */
  readonly isUrgentOnly?: boolean;
}

/**
 * Claims a channel's next due message by postponing it for `claimSeconds`, after which another
 * process retries it if this one dies. Null if none is due.
 */
export async function claimOutbox(
  db: Queryable,
  channel: string,
  claimSeconds: number,
  { except = [], isUrgentOnly = false }: ClaimLimits = {},
): Promise<ClaimedRow | null> {
  const { rows } = await db.query<ClaimedRow>(
    `with m as (
       update outbox set attempts = attempts + 1, phase = 'sending',
              next_attempt_at = $now + make_interval(secs => $2)
        where id = (
          select w.id from outbox w
           where w.channel = $1 and w.next_attempt_at <= $now and w.id <> all($3::uuid[])
             and (not $4 or w.attempts = 0 and not w.is_inbound) and ${HAS_TURN}
           order by w.is_inbound, w.next_attempt_at, w.number limit 1 for update of w skip locked)
        returning *, ${UNFLUSHED_IF_STAGED}),
     held as (
       update outbox_turn t set yields_until = null
         from m where ${OWN_TURNS} and t.yields_until is not null),
     passed as (
       update outbox o set passed_by = array_append(array_remove(o.passed_by, m.id), m.id)
         from m
        where o.channel = m.channel and o.number = any(array(
                select e.number from outbox_turn e
                 where e.channel = m.channel and e.key = any(m.keys) and e.number < m.number))
       returning o.id)
     select id, channel, payload, attempts, created_at as "createdAt", recipients, unconfirmed,
            number, owed, is_redial as "isRedial", has_closed as "hasClosed",
            array(select id from passed) as passes, coalesce(passed_by, '{}') as "passedBy"
       from m`,
    [channel, claimSeconds, except, isUrgentOnly],
  );
  return rows[0] ?? null;
}

export interface Renewal {
  readonly claimSeconds: number;
  /** What takes so long. It is shown like an error until the attempt ends. */
  readonly note: string | null;
  /** Whether later messages about the same may go ahead. */
  readonly yields: boolean;
}

/** False if the claim was lost. */
export async function renewClaim(
  db: Queryable,
  { id, attempts }: Claim,
  { claimSeconds, note, yields }: Renewal,
): Promise<boolean> {
  const { rowCount } = await db.query(
    `with m as (
       update outbox set next_attempt_at = $now + make_interval(secs => $3),
              last_error = coalesce($4, last_error), error_code = case when $4::text is null then error_code end
        where id = $1 and attempts = $2 and phase = 'sending'
          and delivered_at is null and given_up_at is null
        returning channel, keys, number),
     yielded as (
       update outbox_turn t set yields_until = $now + make_interval(secs => $3 / 2)
         from m where $5 and ${OWN_TURNS})
     select from m`,
    [id, attempts, claimSeconds, note, yields],
  );
  return rowCount === 1;
}

/** Makes an unsent message due again, without counting the attempt. It keeps yielding while it waits. */
export async function releaseClaim(
  db: Queryable,
  { id, attempts }: Claim,
  afterSeconds = 0,
  note?: OutboxError,
): Promise<void> {
  await db.query(
    `with m as (
       update outbox set attempts = attempts - 1, phase = null, last_error = coalesce($4, last_error),
              error_code = case when $4::text is null then error_code else $5 end,
              next_attempt_at = $now + make_interval(secs => $3)
        where id = $1 and attempts = $2 and delivered_at is null
        returning channel, keys, number, next_attempt_at)
     update outbox_turn t set yields_until = m.next_attempt_at from m where ${OWN_TURNS}`,
    [id, attempts, afterSeconds, note?.error ?? null, note?.code ?? null],
  );
}

export async function markDelivered(db: Queryable, id: string): Promise<void> {
  await db.query(
    `update outbox set delivered_at = $now, given_up_at = null, last_error = null, error_code = null, phase = null
      where id = $1 returning ${UNFLUSHED_IF_STAGED}`,
    [id],
  );
}

/** Makes these messages due, unless they are being sent. */
export async function hurryMessages(db: Queryable, ids: readonly string[]): Promise<void> {
  await db.query(
    `update outbox set next_attempt_at = least(next_attempt_at, $now)
      where id = any($1::uuid[]) and phase is distinct from 'sending'`,
    [ids],
  );
}

export interface Failure extends OutboxError {
  /** Null to give up. */
  readonly retryInSeconds: number | null;
  /** The recipients that failed in a partial delivery; null if unchanged. */
  readonly refusedFor: readonly string[] | null;
  /** For so long, later messages about the same may go ahead. */
  readonly yieldSeconds?: number;
  /** Whether a later message may bring the retry forward. */
  readonly canHurry?: boolean;
  readonly isUnconfirmed?: boolean;
  readonly hasClosed?: boolean;
}

export async function markFailed(
  db: Queryable,
  { id, attempts }: Claim,
  failure: Failure,
): Promise<void> {
  const { error, retryInSeconds, refusedFor } = failure;
  const { yieldSeconds = 0, canHurry = false, isUnconfirmed = false } = failure;
  await db.query(
    `with m as (
       update outbox set last_error = $3, error_code = $10,
              next_attempt_at = $now + make_interval(secs => coalesce($4::float8, 0)),
              given_up_at = case when $4::float8 is null then $now end,
              recipients = coalesce($5::text[], recipients),
              phase = case when $7 then 'backoff' end,
              unconfirmed = unconfirmed + $8::boolean::int,
              has_closed = has_closed or $9
        where id = $1 and attempts = $2 and delivered_at is null
        returning channel, keys, number, given_up_at)
     update outbox_turn t set yields_until = $now + make_interval(secs => $6)
       from m where m.given_up_at is null and ${OWN_TURNS}`,
    [
      id,
      attempts,
      error.slice(0, 1_000).replaceAll('\0', ''),
      retryInSeconds,
      refusedFor,
      yieldSeconds,
      canHurry,
      isUnconfirmed,
      failure.hasClosed ?? false,
      failure.code ?? null,
    ],
  );
}

/** The keys of this message that later ones to its channel have too. */
export async function selectKeysToldLater(db: Queryable, id: string): Promise<string[]> {
  const { rows } = await db.query<{ key: string }>(
    `select distinct key from outbox o
       join outbox later on later.channel = o.channel and later.number > o.number,
            unnest(later.keys) as key
      where o.id = $1 and key = any(o.keys)`,
    [id],
  );
  return rows.map(({ key }) => key);
}

export interface EarlierMessage {
  readonly payload: unknown;
  readonly mayHaveArrived: boolean;
}

/** Those of its channel's last 1,000 messages before this one that have one of the keys. */
export async function selectEarlierMessages(
  db: Queryable,
  id: string,
  keys: readonly string[],
): Promise<EarlierMessage[]> {
  const { rows } = await db.query<EarlierMessage>(
    `select e.payload,
            e.delivered_at is not null or e.unconfirmed > 0 or e.recipients is not null or e.is_redial
              or e.phase is not distinct from 'sending'
              or e.given_up_at is not null and coalesce(e.error_code, '') <> all($3::text[]) as "mayHaveArrived"
       from outbox o, lateral (select * from outbox where channel = o.channel and number < o.number
                                order by number desc limit 1000) e
      where o.id = $1 and e.keys && $2::text[]`,
    [id, keys, NEVER_SENT],
  );
  return rows;
}

/** A later message that was tried first. */
export interface Passer {
  readonly keys: readonly string[];
  readonly isSending: boolean;
  /** Whether it has reached, or may have reached, somebody who still misses the earlier one. */
  readonly hasArrived: boolean;
}

export async function selectPassers(
  db: Queryable,
  { passedBy, recipients }: ClaimedRow,
): Promise<Passer[]> {
  const { rows } = await db.query<Passer>(
    `select keys,
            coalesce(phase = 'sending' and next_attempt_at > $now
                     and delivered_at is null and given_up_at is null, false) as "isSending",
            delivered_at is not null or unconfirmed > 0
              or recipients is not null and not coalesce(recipients @> $2::text[], false) as "hasArrived"
       from outbox where id = any($1::uuid[])`,
    [passedBy, recipients],
  );
  return rows;
}

/** Channels with undelivered messages, and when the earliest of each is due. */
export async function selectOutboxDue(
  db: Queryable,
): Promise<{ channel: string; dueInMs: number }[]> {
  const { rows } = await db.query<{ channel: string; due_in_ms: string }>(
    `select waiting.channel,
            greatest(0, extract(epoch from next.next_attempt_at - $now) * 1000)::bigint as due_in_ms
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
