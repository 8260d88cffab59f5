/** What tells whether the copies in memory are current, and the messages that belong to them. */
import type { Question } from '@trustmonitor/channels';
import type { Queryable } from '../../platform/store/database.ts';
import { hasRows, polled } from '../../platform/store/has-rows.ts';
import { SELF_CHECK_CHANNEL } from '../../recipients/channels/outbox-table.ts';
import type { WaitingMessage } from '../delivery/memory-outbox.ts';

const MAX_MESSAGES = 5_000;

export async function selectAlertVersion(db: Queryable): Promise<string> {
  const { rows } = await db.query<{ version: string }>('select version from alert_turn');
  return rows[0]?.version ?? '0';
}

/** Whether the server is read-only, and lacks this version of the alerts. */
export function isStandbyBehind(db: Queryable, version: number): Promise<boolean> {
  return hasRows(
    db,
    "select from alert_turn where version < $1 and current_setting('transaction_read_only') = 'on'",
    [version],
  );
}

/** The events of the self-check have no message, and change nothing. */
export function haveAlertsChanged(
  db: Queryable,
  version: string,
  lastEvent: number,
): Promise<boolean> {
  return hasRows(
    db,
    `select from alert_turn where version <> $1
         or exists (select from alert_event where routed_at is null and id > $2 and message <> '{}')`,
    [version, lastEvent],
  );
}

export interface QueuedMessage {
  readonly id: string;
  readonly channel: string;
  readonly keys: readonly string[];
  readonly atMs: number;
  readonly deliveredAtMs: number | null;
  /** Null once it is delivered or given up. */
  readonly waiting: WaitingMessage | null;
  readonly questions: readonly Question[];
}

export async function selectLastMessageNumber(db: Queryable): Promise<number> {
  const { rows } = await db.query<{ number: string | null }>(
    "select pg_sequence_last_value(pg_get_serial_sequence('outbox', 'number')) as number",
  );
  return Number(rows[0]?.number ?? 0);
}

/** The keys of the messages that have waited for less than an hour. One for a dead channel must not be copied for days. */
export async function selectWaitingKeys(db: Queryable): Promise<string[]> {
  const { rows } = await db.query<{ key: string }>(
    `select distinct unnest(keys) as key from outbox
      where delivered_at is null and given_up_at is null and channel <> $1
        and created_at > $now - interval '1 hour' limit $2`,
    [SELF_CHECK_CHANNEL, MAX_MESSAGES],
  );
  return rows.map(({ key }) => key);
}

/** The newest messages about these alerts, oldest first. */
export async function selectQueued(
  db: Queryable,
  keys: readonly string[],
  sinceMs: number,
): Promise<QueuedMessage[]> {
  if (keys.length === 0) return [];
  const { rows } = await db.query<QueuedMessage>(
    `select id, channel, keys, (extract(epoch from created_at) * 1000)::float8 as "atMs", waiting,
            (extract(epoch from delivered_at) * 1000)::float8 as "deliveredAtMs",
            array(select jsonb_build_object('recipient', q.recipient, 'reference', q.reference)
                    from outbox_question q where q.message = recent.id) as questions
       from (select *, jsonb_build_object('id', id, 'channel', channel, 'keys', keys, 'payload', payload, 'owed', owed,
                       'number', number::text, 'recipients', recipients, 'unconfirmed', unconfirmed,
                       'isRedial', is_redial, 'hasClosed', has_closed, 'isInbound', is_inbound,
                       'createdAtMs', extract(epoch from created_at) * 1000) as waiting
               from outbox where delivered_at is null and given_up_at is null
             union all
             select *, null from outbox where (delivered_at is not null or given_up_at is not null)
                and coalesce(delivered_at, given_up_at) >= $2) as recent
      where exists (select from unnest(keys) as key where key = any($1::text[]))
      order by number desc limit $3`,
    [keys, new Date(sinceMs), MAX_MESSAGES],
  );
  return rows.toReversed();
}

/** For each shard that has monitors, a text that changes with any of them. */
export async function selectShardStamps(db: Queryable): Promise<Map<number, string>> {
  const { rows } = await db.query<{ shard: number; stamp: string }>(
    `select shard, sum(hashtextextended(id, revision))::text as stamp
       from monitor where deleted_at is null group by shard`,
  );
  return new Map(rows.map(({ shard, stamp }) => [shard, stamp]));
}

/** The same for all monitors. It reads them only after a change. */
export async function selectMonitorsStamp(db: Queryable): Promise<string> {
  const { rows } = await polled(db).query<{ stamp: string | null }>(
    'select sum(hashtextextended(id, revision))::text as stamp from monitor where deleted_at is null',
    [],
    { isCacheable: true },
  );
  return rows[0]?.stamp ?? '';
}
