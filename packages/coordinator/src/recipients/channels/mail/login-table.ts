/** The pace, the usage and the pauses of mail logins. */
import type { Queryable } from '../../../platform/store/database.ts';

/** Lets the mails after a late one catch up, so that timers and statements do not slow the pace. */
const CATCH_UP = `interval '250 milliseconds'`;
const THIS_HOUR = `date_trunc('hour', $now, 'UTC')`;
/** Providers count any 24 hours, so an hour counts until its end is a day old. */
const IS_COUNTED = `hour > $now - interval '25 hours' and hour <= $now`;
/** A pause that has not been renewed for so long is over. */
const IS_RECENT = `retry_at > $now - interval '5 minutes'`;

interface TurnRequest {
  readonly login: string;
  readonly channel: string;
  /** A digest of the channel's settings; null to ignore its pause. */
  readonly settings: string | null;
  readonly intervalMs: number;
  readonly budget: number;
  readonly maxWaitMs: number;
}

export interface TurnRow {
  /** Until the mail may leave; null if it got no turn. */
  readonly waitMs: number | null;
  readonly used: number;
  /** Of the channel, in a row. */
  readonly failures: number;
  readonly failingMs: number;
  /** Why the channel is paused; null if it is not. */
  readonly error: string | null;
}

/** Reserves the login's next free moment, and counts the mail. */
export async function reserveTurn(db: Queryable, request: TurnRequest): Promise<TurnRow> {
  const { login, channel, settings, intervalMs, budget, maxWaitMs } = request;
  const { rows } = await db.query<TurnRow>(
    `with used as (select coalesce(sum(recipients), 0)::int as count from mail_usage where login = $1 and ${IS_COUNTED}),
     pause as (select *, settings = $3 and retry_at > $now as holds from mail_pause where channel = $2 and ${IS_RECENT}),
     turn as (
       insert into mail_login as l (login, next_at)
       select $1, $now + make_interval(secs => $4) from used
        where count < $5 and not exists (select from pause where holds)
       on conflict (login) do update set next_at = greatest(l.next_at, $now - ${CATCH_UP}) + make_interval(secs => $4)
        where l.next_at <= $now + make_interval(secs => $6)
       returning (extract(epoch from next_at - $now)::float8 - $4) * 1000 as wait_ms),
     counted as (
       insert into mail_usage as u select $1, ${THIS_HOUR}, 1 from turn
       on conflict (login, hour) do update set recipients = u.recipients + 1),
     expired as (delete from mail_usage where login = $1 and hour < $settled - interval '2 days')
     select (select wait_ms from turn) as "waitMs", count as used, coalesce(failures, 0) as failures,
            coalesce(extract(epoch from $now - since)::float8 * 1000, 0) as "failingMs",
            case when holds then error end as error
       from used left join pause on true`,
    [login, channel, settings, intervalMs / 1_000, budget, maxWaitMs / 1_000],
  );
  return rows[0] ?? { waitMs: null, used: 0, failures: 0, failingMs: 0, error: null };
}

/**
 * Adds `recipients` to the day's usage, and keeps the next turn back by `delayMs`, or until `pauseMs` from now. Delays add
 * up to a minute at most, after which the server has forgotten them.
 */
export async function chargeLogin(
  db: Queryable,
  login: string,
  { recipients = 0, delayMs = 0, pauseMs = 0 },
): Promise<void> {
  await db.query(
    `with delayed as (
       insert into mail_login as l values ($1, $now + make_interval(secs => greatest($3::float8, $4::float8)))
       on conflict (login) do update set next_at = greatest(
         l.next_at, excluded.next_at, least(l.next_at + make_interval(secs => $3), $now + interval '1 minute'))
       returning login)
     insert into mail_usage as u select login, ${THIS_HOUR}, $2 from delayed
     on conflict (login, hour) do update set recipients = u.recipients + $2`,
    [login, recipients, delayMs / 1_000, pauseMs / 1_000],
  );
}

export async function upsertPause(
  db: Queryable,
  channel: string,
  { settings, error, forMs }: { settings: string; error: string; forMs: number },
): Promise<void> {
  await db.query(
    `insert into mail_pause as p (channel, settings, since, retry_at, failures, error)
     values ($1, $2, $now, $now + make_interval(secs => $4), 1, $3)
     on conflict (channel) do update
       set settings = $2, retry_at = excluded.retry_at, error = $3,
           since = case when p.${IS_RECENT} then p.since else $now end,
           failures = case when p.${IS_RECENT} then p.failures + 1 else 1 end`,
    [channel, settings, error, forMs / 1_000],
  );
}

export async function deletePause(db: Queryable, channel: string): Promise<void> {
  await db.query('delete from mail_pause where channel = $1', [channel]);
}

/** By login, the recipients of the last day. */
export async function selectUsage(db: Queryable): Promise<Map<string, number>> {
  const { rows } = await db.query<{ login: string; used: number }>(
    `select login, sum(recipients)::int as used from mail_usage where ${IS_COUNTED} group by login`,
  );
  return new Map(rows.map(({ login, used }) => [login, used]));
}

/** SQL: the channels whose queued mail has failed for five minutes, with `channel` and `error`. */
export const FAILING_CHANNELS = `(select channel, error from mail_pause
  where failures > 1 and since < $now - interval '5 minutes' and ${IS_RECENT})`;
