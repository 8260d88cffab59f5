/** The statements of `repair.ts`. Names of tables and columns come from this file or the catalogue. */
import type { Queryable } from '../../platform/store/database.ts';
import { NETWORK_TIME_DEFAULT } from '../../platform/store/network-time.ts';
import { PACKING_CURSORS } from '../../platform/store/rounds/index.ts';

interface Times {
  readonly now: Date;
  /** Later times are in the future. */
  readonly limit: Date;
}

/** Working state that says when something last happened. */
const PAST: Readonly<Record<string, readonly string[]>> = {
  agent_status: ['last_seen_at'],
  agent_trust: ['flagged_at', 'told_at'],
  alert_monitor: ['flapping_since'],
  digest_recipient: ['sent_until', 'sent_at'],
  fleet_brake: ['since', 'noted_at'],
  heartbeat: ['last_ok_at', 'last_fail_at', 'last_start_at'],
  listening: ['heard_until'],
  monitor: ['created_at', 'updated_at'],
  monitor_state: ['last_round_at'],
  notice: ['began_at', 'ended_at'],
  quarantine: ['since', 'agreeing_since', 'released_at', 'withheld_at'],
  self_alert: ['at'],
  session: ['last_used_at'],
  slo_alert: ['since'],
  status_page_mailing: ['quiet_from', 'quiet_until'],
  status_page_subscriber: ['sent_until'],
  unknown_monitor: ['seen_at', 'read_at'],
};

/** Retries and cursors. They may be in the future, but coming early does no harm. */
const DUE: Readonly<Record<string, readonly string[]>> = {
  ...PACKING_CURSORS,
  chat_post: ['retry_at'],
  digest_recipient: ['retry_at'],
  mail_limit: ['refused_at'],
  mail_login: ['next_at'],
  mail_pause: ['since', 'retry_at'],
  mail_refusal: ['since', 'refused_at'],
  outbox: ['created_at', 'next_attempt_at', 'given_up_at'],
  outbox_question: ['created_at', 'check_at'],
  outbox_turn: ['yields_until'],
  remote_write: ['next_at'],
  status_page_subscriber: ['retry_at'],
};

/** Tables whose `state` holds times as Unix milliseconds, with their keys. */
const STATES = {
  monitor_state: 'monitor',
  alert: 'key',
  alert_group: 'key',
  alert_monitor: 'monitor',
};

const columnsOf = (tables: typeof PAST): (readonly [string, string])[] =>
  Object.entries(tables).flatMap(([table, columns]) => columns.map((one) => [table, one] as const));

export async function hasFutureTimes(db: Queryable, { limit }: Times): Promise<boolean> {
  const signs = columnsOf(PAST).map(
    ([table, at]) => `exists (select from ${table} where ${at} > $1)`,
  );
  const { rows } = await db.query<{ there: boolean }>(
    `select ${signs.join(' or ')}
         or exists (select from outbox
                     where delivered_at is null and given_up_at is null and created_at > $1) as there`,
    [limit],
  );
  return rows[0]?.there === true;
}

/** Returns how many values it changed. */
export async function clampColumns(tx: Queryable, { now, limit }: Times): Promise<number> {
  let count = 0;
  for (const [table, at] of [...columnsOf(PAST), ...columnsOf(DUE)]) {
    const { rowCount } = await tx.query(`update ${table} set ${at} = $1 where ${at} > $2`, [
      now,
      limit,
    ]);
    count += rowCount ?? 0;
  }
  return count;
}

/** No count or duration in a state is as large as a time. Returns how many states it changed. */
export async function clampStates(tx: Queryable, { now, limit }: Times): Promise<number> {
  const clamp = (_key: string, value: unknown): unknown =>
    typeof value === 'number' && value > limit.getTime() ? now.getTime() : value;
  let count = 0;
  for (const [table, key] of Object.entries(STATES)) {
    const { rows } = await tx.query<{ key: string; state: unknown }>(
      `select ${key} as key, state from ${table}
        where jsonb_path_exists(state, '$.** ? (@ > $limit)', $1) for update`,
      [{ limit: limit.getTime() }],
    );
    await tx.query(
      `update ${table} set state = repaired.state::jsonb
         from unnest($1::text[], $2::text[]) as repaired (key, state)
        where ${table}.${key} = repaired.key`,
      [rows.map((row) => row.key), rows.map(({ state }) => JSON.stringify(state, clamp))],
    );
    count += rows.length;
  }
  // Routers read their state again.
  await tx.query('update alert_turn set version = version + 1');
  return count;
}

/** No heartbeat is due later than one whole window from now. */
export async function pullDeadlines(tx: Queryable, { now, limit }: Times): Promise<void> {
  await tx.query(
    `update heartbeat
        set due_at = $1::timestamptz + window_ms * interval '1 millisecond',
            run_due_at = case when last_start_at <= $2 then run_due_at end
      where due_at > $2::timestamptz + window_ms * interval '1 millisecond'`,
    [now, limit],
  );
}

/** Opens the months of SLAs again that were closed before they had ended, and forgets the emails about them. */
export async function reopenSlaMonths(tx: Queryable, today: Date, { limit }: Times): Promise<void> {
  await tx.query(
    `with reopened as (
       update sla set next_from = $1
        where next_from > $2
          and (exists (select from sla_delivery d where d.monitor = sla.monitor and ends_at > $2)
               or exists (select from report r where r.monitor = sla.monitor and ends_at > $2)))
     delete from sla_delivery where ends_at > $2`,
    [today, limit],
  );
}

interface Column {
  readonly table: string;
  readonly column: string;
}

export async function selectClockDefaults(db: Queryable, tables: string[]): Promise<Column[]> {
  const { rows } = await db.query<Column>(
    `select adrelid::regclass::text as table, quote_ident(attname) as column
       from pg_attrdef join pg_attribute on attrelid = adrelid and attnum = adnum
      where adrelid in (select to_regclass(name) from unnest($1::text[]) as name)
        and pg_get_expr(adbin, adrelid) = $2`,
    [tables, 'now()'],
  );
  return rows;
}

export async function setNetworkDefaults(tx: Queryable, columns: readonly Column[]): Promise<void> {
  const alter = ({ table, column }: Column): string =>
    `alter table ${table} alter ${column} set default ${NETWORK_TIME_DEFAULT}`;
  await tx.query(['set local lock_timeout = 500', ...columns.map(alter)].join(';'));
}
