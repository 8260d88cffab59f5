/**
 * The stored state of notices. That of unknown monitors is the one row of `self_alert`, where
 * coordinators of earlier releases expect it during a rolling upgrade.
 */
import type { NoticeTopic, Uuid7 } from '@trustmonitor/protocol';
import { UNKNOWN_MONITORS, isSame, type FiringNotice } from './notices.ts';
import { unknownNotices } from './unknown-monitors.ts';
import { longestWaitMs } from '../../../core/rounds/pacing/limits-table.ts';
import { OVERDUE } from '../../../core/rounds/punctuality.ts';
import { FAILING_CHANNELS } from '../../../recipients/channels/mail/login-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { LAST_ROUNDS } from '../../../platform/store/signs-of-life.ts';
import { epochMs } from '../../../platform/store/sql-time.ts';
import { IS_UNDELIVERED, NOT_MISSED } from '../../../recipients/channels/outbox-errors.ts';

export interface StoredNotice extends Pick<FiringNotice, 'subject' | 'detail' | 'blinds'> {
  readonly id: Uuid7;
  readonly topic: NoticeTopic;
  readonly told: boolean;
  readonly beganAt: Date;
  readonly endedAt: Date | null;
}

/** Locked until the end of the transaction, so that two coordinators cannot both notify. */
export async function lockNotices(tx: Queryable): Promise<FiringNotice[]> {
  await tx.query('lock table notice in share row exclusive mode');
  await tx.query('select from self_alert for update');
  return [...(await selectOpenNotices(tx)), ...(await selectUnknownNotice(tx))];
}

/** Not for a transaction, whose statements cannot overlap. */
export async function selectFailing(db: Queryable): Promise<FiringNotice[]> {
  return (await Promise.all([selectOpenNotices(db), selectUnknownNotice(db)])).flat();
}

async function selectOpenNotices(db: Queryable): Promise<FiringNotice[]> {
  const { rows } = await db.query<Omit<FiringNotice, 'channels'> & { channels: string[] | null }>(
    `select topic, subject, detail, blinds, told as "isNotified", channels,
            ${epochMs('began_at')} as "sinceMs"
       from notice where ended_at is null order by topic, subject`,
    [],
    { isCacheable: true },
  );
  return rows.map(({ channels, ...row }) => ({ ...row, ...(channels && { channels }) }));
}

async function selectUnknownNotice(db: Queryable): Promise<FiringNotice[]> {
  const { rows } = await db.query<{ unknown: number; at: Date }>(
    'select unknown, at from self_alert where unknown > 0',
    [],
    { isCacheable: true },
  );
  const size = rows[0]?.unknown ?? 0;
  const atMs = rows[0]?.at.getTime() ?? 0;
  return unknownNotices(size).map((problem) => ({
    ...problem,
    sinceMs: atMs,
    isNotified: true,
    lastNotified: { size, atMs },
  }));
}

async function updateUnknownNotice(tx: Queryable, size: number, at: Date): Promise<void> {
  await tx.query('update self_alert set unknown = $1, at = $2', [size, at]);
}

/** Whether a notice needs no write unless it is notified. */
export function isStored(notice: FiringNotice, stored: readonly FiringNotice[]): boolean {
  if (notice.topic === UNKNOWN_MONITORS) return true;
  const row = stored.find((one) => isSame(one, notice));
  return row?.detail === notice.detail && row.blinds === notice.blinds;
}

/** Inserts new notices and updates open ones. */
export async function upsertNotices(
  tx: Queryable,
  notices: readonly FiringNotice[],
): Promise<void> {
  const last = notices.find(({ topic }) => topic === UNKNOWN_MONITORS)?.lastNotified;
  if (last !== undefined) await updateUnknownNotice(tx, last.size, new Date(last.atMs));
  const some = notices.filter(({ topic }) => topic !== UNKNOWN_MONITORS);
  await tx.query(
    `insert into notice (topic, subject, detail, blinds, told, began_at, channels)
     select topic, subject, detail, blinds, told, began_at, string_to_array(channels, ' ')
       from unnest($1::text[], $2::text[], $3::text[], $4::bool[], $5::bool[], $6::timestamptz[],
                   $7::text[]) as one (topic, subject, detail, blinds, told, began_at, channels)
     on conflict (topic, subject) where ended_at is null do update
       set detail = excluded.detail, blinds = excluded.blinds, told = excluded.told,
           channels = (select array_agg(distinct id)
                         from unnest(notice.channels || excluded.channels) as id)`,
    [
      some.map(({ topic }) => topic),
      some.map(({ subject }) => subject),
      some.map(({ detail }) => detail),
      some.map(({ blinds }) => blinds),
      some.map(({ isNotified }) => isNotified),
      some.map(({ sinceMs }) => new Date(sinceMs)),
      some.map(({ channels }) => channels?.join(' ') ?? null),
    ],
  );
}

export async function endNotices(
  tx: Queryable,
  some: readonly Pick<FiringNotice, 'topic' | 'subject'>[],
  at: Date,
): Promise<void> {
  if (some.some(({ topic }) => topic === UNKNOWN_MONITORS)) await updateUnknownNotice(tx, 0, at);
  await tx.query(
    `update notice set ended_at = greatest($3, began_at)
       from unnest($1::text[], $2::text[]) as over (topic, subject)
      where notice.topic = over.topic and notice.subject = over.subject and ended_at is null`,
    [some.map(({ topic }) => topic), some.map(({ subject }) => subject), at],
  );
}

/** One page, newest first; `state` null: all. */
export async function selectNoticePage(
  db: Queryable,
  filter: { readonly state: 'open' | 'ended' | null; readonly before: Uuid7 | null },
  limit: number,
): Promise<StoredNotice[]> {
  const { rows } = await db.query<StoredNotice>(
    `select id, topic, subject, detail, blinds, told, began_at as "beganAt", ended_at as "endedAt"
       from notice
      where ($1::text is null or ($1 = 'open') = (ended_at is null))
        and ($2::uuid is null or id < $2)
      order by id desc limit $3`,
    [filter.state, filter.before, limit],
  );
  return rows;
}

/** Deletes notices that ended more than `days` ago. */
export async function pruneNotices(db: Queryable, days: number): Promise<void> {
  await db.query('delete from notice where ended_at < $settled - make_interval(days => $1)', [
    days,
  ]);
}

/** Watched monitors that are overdue (`punctuality.ts`) at `nowMs`. */
export async function countOverdue(db: Queryable, nowMs: number): Promise<number> {
  const { rows } = await db.query<{ count: number }>(
    `with quiet as materialized (
       -- Definitions are large: those of monitors that just had a round are not read. A verdict is held
       -- for two intervals at most.
       select m.id, m.revision, s.last_round_at,
              to_timestamp((s.state ->> 'pausedUntil')::float8 / 1000) as paused_until
         -- A full join cannot be a nested loop, which takes seconds while an import has no statistics yet.
         from monitor m full join ${LAST_ROUNDS} as s on s.monitor = m.id
        where m.deleted_at is null and coalesce(s.last_round_at, '-infinity')
              < $1::timestamptz - make_interval(secs => ($3::float8 + coalesce(
                  case when (s.state -> 'revision')::int = m.revision then least(s.hold_ms, s.hold_ms / 2 + $2::float8) end, 0)) / 1000))
     select count(*)::int as count
       from quiet q, lateral (select definition, created_at, (definition ->> 'intervalMs')::float8 as interval_ms
                                from monitor_revision
                               where monitor = q.id and revision = q.revision limit 1) as r
      where (r.definition ->> 'enabled')::boolean
        and greatest(q.last_round_at, q.paused_until, r.created_at) < $1::timestamptz - make_interval(
              secs => (interval_ms + $3 + ${longestWaitMs('q.id')} + least(interval_ms,
                         greatest($2, $4 * (r.definition -> 'check' ->> 'timeoutMs')::float8))) / 1000)`,
    [new Date(nowMs), OVERDUE.lateMs, OVERDUE.graceMs, OVERDUE.timeouts],
  );
  return rows[0]?.count ?? 0;
}

/** Counts each channel's undelivered messages that were queued before `before`. */
export async function selectStuckChannels(
  db: Queryable,
  before: Date,
): Promise<{ channel: string; waiting: number }[]> {
  const { rows } = await db.query<{ channel: string; waiting: number }>(
    `select channel, count(*)::int as waiting from outbox
      where ${IS_UNDELIVERED} and created_at < $1 and channel not like '%~%'
      group by channel order by channel`,
    [before],
  );
  return rows;
}

export interface GivenUp {
  /** Each was a call that nobody took, also when it was made again. */
  readonly isUnanswered: boolean;
  readonly channel: string;
  readonly messages: number;
  /** Why the last of them was given up. */
  readonly error: string;
}

/**
 * Channels with messages given up since `since`. Excludes test messages and this notice's own, which
 * would keep it open indefinitely.
 */
export async function selectGivenUp(db: Queryable, since: Date): Promise<GivenUp[]> {
  const { rows } = await db.query<GivenUp>(
    `select o.channel, count(*)::int as messages,
            (array_agg(coalesce(o.last_error, '') order by o.given_up_at desc))[1] as error,
            bool_and(o.is_redial and o.error_code is not distinct from 'unanswered') as "isUnanswered"
       from outbox o
      where o.given_up_at >= $1 and coalesce(o.error_code, '') <> all($2::text[])
        and (o.channel in (select id from channel union all select id from limited_channel
                           union all select id from personal_channel)
             or o.channel like 'person-%-default-mail')
        and o.payload ->> 'type' is distinct from 'channel.test'
        and o.payload ->> 'topic' is distinct from 'outbox.given_up'
      group by o.channel order by o.channel`,
    [since, NOT_MISSED],
  );
  return rows;
}

/** The keys of the SLAs whose report cannot be signed, or has failed `attempts` times to reach a current recipient. */
export async function selectFailingSlas(db: Queryable, attempts: number): Promise<string[]> {
  const { rows } = await db.query<{ monitor: string }>(
    `select monitor from sla where error is not null
     union
     select monitor from sla_delivery d join sla using (monitor)
      where sent_at is null
        and (attempts >= $1 and d.error is not null
             or coalesce(spec, definition) #>> '{email,channel}' in (select channel from ${FAILING_CHANNELS} f))
        and coalesce(spec, definition) #> '{email,to}' ? recipient
     order by monitor`,
    [attempts],
  );
  return rows.map(({ monitor }) => monitor);
}
