/** The pace, the usage, the learned limits and the pauses of mail logins. */
import type { LimitPeriod } from '@trustmonitor/channels';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Usage } from './budget.ts';
import type { LearnedLimit } from './login.ts';

/** Lets the mails after a late one catch up, so that timers and statements do not slow the pace. */
const CATCH_UP = `interval '250 milliseconds'`;
/** A row of `mail_usage` is for one minute, which its column `hour` holds. */
const THIS_MINUTE = `date_trunc('minute', $now, 'UTC')`;
/** Providers count any such period, so a minute counts until its end is that old. */
const COUNTED_MINUTES = { minute: 2, hour: 61, day: 1_441 } as const;
const IN_HOUR = `hour > $now - interval '${COUNTED_MINUTES.hour} minutes'`;
const IN_DAY = `hour > $now - interval '${COUNTED_MINUTES.day} minutes' and hour <= $now`;
/** The fields of `Usage`, over the rows of a day. */
const USAGE = `coalesce(sum(others), 0)::int as others, coalesce(sum(recipients), 0)::int as day,
  coalesce(sum(recipients) filter (where ${IN_HOUR}), 0)::int as hour`;
/** A pause that has not been renewed for so long is over. */
const IS_RECENT = `retry_at > $now - interval '5 minutes'`;

interface TurnRequest {
  readonly login: string;
  readonly channel: string;
  /** A digest of the channel's settings; null to ignore its pause. */
  readonly settings: string | null;
  readonly intervalMs: number;
  readonly budget: Usage;
  readonly maxWaitMs: number;
}

export interface TurnRow extends Usage {
  /** Until the mail may leave; null if it got no turn. */
  readonly waitMs: number | null;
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
    `with used as (select ${USAGE} from mail_usage where login = $1 and ${IN_DAY}),
     pause as (select *, settings = $3 and retry_at > $now as holds from mail_pause where channel = $2 and ${IS_RECENT}),
     turn as (
       insert into mail_login as l (login, next_at)
       select $1, $now + make_interval(secs => $4) from used
        where others < $6::float8 and day < $7::float8 and hour < $8::float8
          and not exists (select from pause where holds)
       on conflict (login) do update set next_at = greatest(l.next_at, $now - ${CATCH_UP}) + make_interval(secs => $4)
        where l.next_at <= $now + make_interval(secs => $5)
       returning (extract(epoch from next_at - $now)::float8 - $4) * 1000 as wait_ms),
     counted as (
       insert into mail_usage as u select $1, ${THIS_MINUTE}, 1, 1 from turn
       on conflict (login, hour) do update set recipients = u.recipients + 1, others = u.others + 1),
     expired as (delete from mail_usage where login = $1 and hour < $settled - interval '2 days')
     select (select wait_ms from turn) as "waitMs", used.*, coalesce(failures, 0) as failures,
            coalesce(extract(epoch from $now - since)::float8 * 1000, 0) as "failingMs",
            case when holds then error end as error
       from used left join pause on true`,
    [
      login,
      channel,
      settings,
      intervalMs / 1_000,
      maxWaitMs / 1_000,
      budget.others,
      budget.day,
      budget.hour,
    ],
  );
  const [turn] = rows;
  if (turn === undefined) throw new Error('a sum of the usage has no row');
  return turn;
}

/**
 * Adds `recipients` and `others` to the usage, and keeps the next turn back by `delayMs`, or until `pauseMs` from now. Delays add
 * up to a minute at most, after which the server has forgotten them.
 */
export async function chargeLogin(
  db: Queryable,
  login: string,
  { recipients = 0, others = 0, delayMs = 0, pauseMs = 0 },
): Promise<void> {
  await db.query(
    `with delayed as (
       insert into mail_login as l values ($1, $now + make_interval(secs => greatest($3::float8, $4::float8)))
       on conflict (login) do update set next_at = greatest(
         l.next_at, excluded.next_at, least(l.next_at + make_interval(secs => $3), $now + interval '1 minute'))
       returning login)
     insert into mail_usage as u select login, ${THIS_MINUTE}, $2, $5 from delayed
     on conflict (login, hour) do update set recipients = u.recipients + $2, others = u.others + $5`,
    [login, recipients, delayMs / 1_000, pauseMs / 1_000, others],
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

/** By login. `leastOthers` leaves out the logins that have sent less mail besides alerts. */
export async function selectUsage(db: Queryable, leastOthers = 0): Promise<Map<string, Usage>> {
  const { rows } = await db.query<Usage & { login: string }>(
    `select login, ${USAGE} from mail_usage where ${IN_DAY} group by login having sum(others) >= $1`,
    [leastOthers],
  );
  return new Map(rows.map(({ login, ...used }) => [login, used]));
}

/**
 * The recipients within the period. Null if none was accepted since the limit was last learned: while a server
 * goes on refusing, the count only shrinks.
 */
export async function countBeforeRefusal(
  db: Queryable,
  login: string,
  period: LimitPeriod,
): Promise<number | null> {
  const { rows } = await db.query<{ sent: number }>(
    `select sum(u.recipients)::int as sent
       from mail_usage u left join mail_limit l on l.login = u.login and l.period = $2
      where u.login = $1 and ${IN_DAY} and hour > $now - make_interval(mins => $3)
     having sum(u.recipients) filter (where hour > coalesce(refused_at, '-infinity')) > 0`,
    [login, period, COUNTED_MINUTES[period]],
  );
  return rows[0]?.sent ?? null;
}

export async function upsertLearnedLimit(
  db: Queryable,
  login: string,
  { period, recipients, stated }: LearnedLimit,
): Promise<void> {
  await db.query(
    `insert into mail_limit (login, period, recipients, stated, refused_at) values ($1, $2, $3, $4, $now)
     on conflict (login, period) do update set recipients = $3, stated = $4, refused_at = $now`,
    [login, period, recipients, stated],
  );
}

export async function selectLearnedLimits(db: Queryable, login: string): Promise<LearnedLimit[]> {
  const { rows } = await db.query<LearnedLimit>(
    'select period, recipients, stated from mail_limit where login = $1',
    [login],
  );
  return rows;
}

/**
 * The shared email channels that no monitor, SLO or rotation names. Without the first by id if there are accounts,
 * because it carries people's own mail.
 */
export async function selectUnnamedChannels(db: Queryable): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    `with mail as (select id from channel where definition ->> 'type' = 'email'),
     own as (
       select r.definition from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
        where m.deleted_at is null
       union all select definition from slo)
     select id from mail
     except select jsonb_path_query(definition, '$.alerts[*].notify') #>> '{}' from own
     except select jsonb_path_query(definition, '$.fallback[*]') #>> '{}' from rotation
     except select min(id) from mail where exists (select from account)`,
    [],
    { isCacheable: true },
  );
  return rows.map(({ id }) => id);
}

/** SQL: the channels whose queued mail has failed for five minutes, with `channel` and `error`. */
export const FAILING_CHANNELS = `(select channel, error from mail_pause
  where failures > 1 and since < $now - interval '5 minutes' and ${IS_RECENT})`;
