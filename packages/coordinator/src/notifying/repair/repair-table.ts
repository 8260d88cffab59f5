/** What `repair.ts` reads and writes. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Doubt } from '../../platform/store/doubted-incidents.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import type { NewMessage } from '../../recipients/channels/outbox-table.ts';
import type { Message } from '../../messages/story.ts';
import { ALERT, ALERT_A } from '../../platform/store/alert-state.ts';

const IS_FIRING = `a.ended_at is null and ${ALERT_A.isFiring}`;
const isRouted = (key: string): string =>
  `not exists (select from alert_event where key = ${key} and routed_at is null)`;

/** Open incidents without a firing alert, and firing alerts without an open incident, unless they are doubted already. */
export async function selectDisagreements(db: Queryable): Promise<Doubt[]> {
  const { rows } = await db.query<Doubt>(
    `select incident, coalesce(opened.monitor, firing.monitor) as monitor, firing.monitor is null as "needsPage"
       from (select id::text as incident, monitor from incident where resolved_at is null) as opened
       full join (select key as incident, ${ALERT.monitor} as monitor from alert a
                   where ${IS_FIRING} and ${ALERT.kind} = 'incident'
                     and key ~ '^[0-9a-f-]{36}$') as firing using (incident)
      where (opened.monitor is null) <> (firing.monitor is null) and ${isRouted('incident')}
        and incident not in (select d.incident::text from doubted_incident d
                              where d.needs_page or opened.monitor is null)`,
  );
  return rows;
}

export interface JudgedDoubt extends Doubt {
  readonly sinceMs: number;
  /** What the checks since then say. `stopped`: the monitor is paused or deleted. `replaced`: it fires beside a newer one. */
  readonly finding: 'unchecked' | 'undecided' | 'lasts' | 'replaced' | 'over' | 'stopped';
}

/** Leaves out those with events that the router has yet to see. */
export async function selectDoubts(db: Queryable): Promise<JudgedDoubt[]> {
  const { rows } = await db.query<JudgedDoubt>(
    `select d.incident, d.monitor, d.needs_page as "needsPage", d.since_ms::float8 as "sinceMs",
            case when i.id is null and (r.definition ->> 'enabled')::boolean is not true then 'stopped'
                 when (${epochMs('s.last_round_at')} > d.since_ms) is not true then 'unchecked'
                 when s.state -> 'streak' <> 'null' or s.state -> 'unknown' <> 'null' then 'undecided'
                 when s.state #>> '{incident,id}' is distinct from i.id::text then 'undecided'
                 when i.id is null then 'over'
                 when i.id = d.incident then 'lasts'
                 when exists (select from alert a where key = d.incident::text and ${IS_FIRING}) then 'replaced'
                 else 'undecided' end as finding
       from doubted_incident d
       left join monitor m on m.id = d.monitor and m.deleted_at is null
       left join monitor_revision r on r.monitor = m.id and r.revision = m.revision
       left join lateral current_state(d.monitor) as s on true
       left join incident i on i.monitor = d.monitor and i.resolved_at is null
      where ${isRouted('d.incident::text')}
      order by d.incident`,
  );
  return rows;
}

/** False if another coordinator has done so. */
export async function markPaged(tx: Queryable, incident: Uuid7): Promise<boolean> {
  const { rowCount } = await tx.query(
    'update doubted_incident set needs_page = false where incident = $1 and needs_page',
    [incident],
  );
  return rowCount === 1;
}

export interface DoubtedPage {
  readonly incident: Uuid7;
  readonly channel: string;
  readonly sentAtMs: number;
  readonly isRecovery: boolean;
}

/** Keeps the latest for each incident and channel. */
export async function upsertPages(tx: Queryable, pages: readonly DoubtedPage[]): Promise<void> {
  if (pages.length === 0) return;
  await tx.query(
    `insert into doubted_page as known (incident, channel, sent_at_ms, is_recovery)
     select distinct on (incident, channel) *
       from jsonb_to_recordset($1::jsonb)
         as given (incident uuid, channel text, "sentAtMs" float8, "isRecovery" boolean)
      order by incident, channel, "sentAtMs" desc, "isRecovery" desc
     on conflict (incident, channel) do update
       set sent_at_ms = excluded.sent_at_ms, is_recovery = excluded.is_recovery
      where known.sent_at_ms <= excluded.sent_at_ms`,
    [JSON.stringify(pages)],
  );
}

export interface LaterMessage extends Pick<DeliveredRow, 'id' | 'channel' | 'sentAtMs'> {
  readonly payload: Message;
}

/** The messages about a doubted incident that follow its recovery on a channel. One that waits counts as sent now. */
export async function selectAfterRecovery(
  db: Queryable,
  incident: Uuid7,
  nowMs: number,
): Promise<LaterMessage[]> {
  const { rows } = await db.query<LaterMessage>(
    `select o.id, channel, o.payload, coalesce(${epochMs('o.delivered_at')}, $2) as "sentAtMs"
       from doubted_page p join outbox o using (channel)
      where p.incident = $1 and p.is_recovery and (o.incident = $1 or o.incidents @> array[$1::uuid])
        and o.given_up_at is null and coalesce(${epochMs('o.delivered_at')}, $2) > p.sent_at_ms`,
    [incident, nowMs],
  );
  return rows;
}

type LastPage = Pick<DoubtedPage, 'channel' | 'isRecovery'>;

/** Returns its pages, or null if another coordinator has deleted it. */
export async function deleteDoubt(tx: Queryable, incident: Uuid7): Promise<LastPage[] | null> {
  const { rows } = await tx.query<{ pages: LastPage[] }>(
    `delete from doubted_incident where incident = $1
     returning (select coalesce(json_agg(json_build_object('channel', channel, 'isRecovery', is_recovery)), '[]')
                  from doubted_page where incident = $1) as pages`,
    [incident],
  );
  return rows[0]?.pages ?? null;
}

export interface DeliveredRow extends Pick<NewMessage, 'incidents' | 'keys' | 'payload'> {
  readonly id: string;
  readonly channel: string;
  readonly sentAtMs: number;
}

/** Returns the ids of those that the outbox lacked. */
export async function insertDelivered(
  tx: Queryable,
  messages: readonly DeliveredRow[],
): Promise<Set<string>> {
  const { rows } = await tx.query<{ id: string }>(
    `insert into outbox (id, channel, incident, incidents, keys, payload, attempts, created_at, delivered_at)
     select id, channel, case when cardinality(incidents) = 1 then incidents[1] end,
            case when cardinality(incidents) > 1 then incidents end, keys, payload, 1,
            to_timestamp("sentAtMs" / 1000), to_timestamp("sentAtMs" / 1000)
       from jsonb_to_recordset($1::jsonb)
         as given (id uuid, channel text, incidents uuid[], keys text[], payload jsonb, "sentAtMs" float8)
      order by "sentAtMs"
     on conflict (id) do nothing returning id`,
    [JSON.stringify(messages)],
  );
  return new Set(rows.map(({ id }) => id));
}

/** For messages that the outbox has kept, while it has lost their delivery. */
export async function markDelivered(
  tx: Queryable,
  messages: readonly Pick<DeliveredRow, 'id' | 'sentAtMs'>[],
): Promise<void> {
  await tx.query(
    `update outbox o set delivered_at = to_timestamp(ms / 1000), last_error = null, error_code = null, phase = null
       from unnest($1::uuid[], $2::float8[]) as given (id, ms)
      where o.id = given.id and delivered_at is null and given_up_at is null`,
    [messages.map(({ id }) => id), messages.map(({ sentAtMs }) => sentAtMs)],
  );
}

/** When each of these alerts was last acknowledged, even if that has ended. */
export async function selectAckTimes(
  db: Queryable,
  keys: readonly string[],
): Promise<Map<string, number>> {
  const { rows } = await db.query<{ key: string; at: Date }>(
    `select key, max((message ->> 'at')::timestamptz) as at from alert_event
      where key = any($1::text[]) and step = 'acknowledged' group by key`,
    [keys],
  );
  return new Map(rows.map(({ key, at }) => [key, at.getTime()]));
}
