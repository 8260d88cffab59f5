/** The rows that a review is made of. A period can have hundreds of thousands, so each has only the fields that count. */
import type { AlertFacts } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import type { Channel, Uuid7 } from '@trustmonitor/protocol';
import { ALERT } from '../../platform/store/alert-state.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import { ID, IS_NEWS } from '../alerts/lives-table.ts';
import type { OwedRecord } from '../../recipients/channels/outbox-table.ts';
import { NOT_MISSED } from '../../recipients/channels/outbox-errors.ts';
import type { AlertMessage } from '../../messages/story.ts';

const ROWS_AT_ONCE = 1_000;

/** As in the index `outbox_done`. */
const DONE_AT = 'coalesce(delivered_at, given_up_at)';
const IS_DONE = '(delivered_at is not null or given_up_at is not null)';

/** Some fields of one alert's message. */
export interface SentPart {
  readonly type: string;
  readonly incident?: Uuid7;
  readonly openIncident?: Uuid7;
  readonly warning?: Uuid7;
  readonly notice?: Uuid7;
  readonly continuedAs?: Uuid7;
  readonly monitor?: string;
  readonly slo?: string;
  readonly name?: string;
  readonly verdict?: string;
  readonly acknowledged?: true;
  readonly isSummary?: true;
  readonly reopens?: true;
  /** Only for a notice, whose story says whether it is quiet. */
  readonly whole?: AlertMessage;
}

export interface SentMessage {
  readonly channel: string;
  /** When it arrived, or was given up. A call that was dialled again counts from its first ring. */
  readonly atMs: number;
  readonly queuedAtMs: number;
  readonly hasArrived: boolean;
  /** How its reader was paged, as recorded when it was queued. Null if the message has no record. */
  readonly to: OwedRecord['to'];
  readonly parts: readonly SentPart[];
}

/** The messages that ended in the period, oldest first. Those that were dropped on purpose are left out, and so are recoveries,
 * those that were recorded as no page, and those without a record to `exceptChannels`. */
export async function* streamSent(
  db: Queryable,
  { fromMs, toMs }: Span,
  exceptChannels: readonly string[],
): AsyncGenerator<SentMessage[]> {
  for (let after = [new Date(fromMs).toISOString(), '0']; ;) {
    const { rows } = await db.query<SentMessage & { done: string; number: string }>(
      `select split_part(channel, '~', 1) as channel, ${DONE_AT}::text as done, number,
              ${epochMs(`case when is_redial then created_at else ${DONE_AT} end`)} as "atMs",
              ${epochMs('created_at')} as "queuedAtMs", delivered_at is not null or is_redial as "hasArrived",
              owed ->> 'to' as "to",
              (select coalesce(json_agg(json_strip_nulls(json_build_object(
                        'type', part -> 'type', 'incident', part -> 'incident', 'openIncident', part -> 'openIncident',
                        'warning', part -> 'warning', 'notice', part -> 'notice', 'continuedAs', part -> 'continuedAs',
                        'monitor', part #> '{monitor,id}', 'slo', part -> 'slo', 'name', part -> 'name',
                        'verdict', part -> 'verdict', 'acknowledged', nullif(part ? 'acknowledged', false),
                        'isSummary', part -> 'isSummary', 'reopens', part -> 'reopens',
                        'whole', case when part ? 'notice' then part end))), '[]')
                 from jsonb_array_elements(case when payload ->> 'type' = 'alerts.grouped'
                                                then payload -> 'alerts' else jsonb_build_array(payload) end) as part
                where part ->> 'type' not like '%.resolved') as parts
         from (select * from outbox
                where ${IS_DONE} and ${DONE_AT} >= $1 and ${DONE_AT} < $3 and (${DONE_AT}, number) > ($1, $2)
                  and case when owed is null then split_part(channel, '~', 1) <> all($4::text[])
                           else owed ->> 'to' is not null end
                  and (delivered_at is not null or is_redial or coalesce(error_code, '') <> all($5::text[]))
                order by ${DONE_AT}, number limit ${ROWS_AT_ONCE}) as outbox
        order by ${DONE_AT}, number`,
      [...after, new Date(toMs), exceptChannels, NOT_MISSED],
    );
    yield rows;
    const last = rows[ROWS_AT_ONCE - 1];
    if (last === undefined) return;
    after = [last.done, last.number];
  }
}

/** The latest event that opened or updated the alert `given.id`. */
const LATEST_NEWS = `(select * from alert_event e where ${IS_NEWS} and ${ID} = given.id order by e.id + 0 desc limit 1)`;

export interface Outcome {
  readonly id: Uuid7;
  readonly facts: Pick<AlertFacts, 'kind' | 'source' | 'monitor' | 'about' | 'covers' | 'isOneOff'>;
  readonly resolvedAtMs: number | null;
  /** Ascending. */
  readonly acksMs: readonly number[];
  /** The incident that a regional outage has become. */
  readonly continuedAs: Uuid7 | null;
}

/** Leaves out an alert without events. */
export async function selectOutcomes(db: Queryable, ids: readonly string[]): Promise<Outcome[]> {
  const { rows } = await db.query<Outcome>(
    `select given.id, ${epochMs('life.ended_at')} as "resolvedAtMs",
            jsonb_strip_nulls(jsonb_build_object('kind', e.facts -> 'kind', 'source', e.facts -> 'source',
              'about', e.facts -> 'about', 'covers', e.facts -> 'covers', 'isOneOff', e.facts -> 'isOneOff'))
              || jsonb_build_object('monitor', nullif(e.facts -> 'monitor', 'null') - 'labels') as facts,
            array(select ${epochMs('at')} from alert_event
                   where key = e.key and id <@ life.ids and step = 'acknowledged' order by at) as "acksMs",
            case when e.key like 'warning/%' then
              (select ${ALERT.continuedAs} from alert where key = e.key) end as "continuedAs"
       from unnest($1::text[]) as given (id)
      cross join lateral ${LATEST_NEWS} e
      cross join lateral (
            select int8range(max(id) filter (where id < e.id), min(id) filter (where id > e.id)) as ids,
                   min(at) filter (where id > e.id) as ended_at
              from alert_event where key = e.key and step = 'resolved') life`,
    [ids],
  );
  return rows;
}

export async function selectLatestNews(db: Queryable, ids: readonly string[]) {
  const { rows } = await db.query<{ id: Uuid7; facts: AlertFacts; message: AlertMessage }>(
    `select given.id, e.facts, e.message from unnest($1::text[]) as given (id), lateral ${LATEST_NEWS} e`,
    [ids],
  );
  return rows;
}

export interface ReviewedMonitor {
  readonly id: string;
  readonly name: string;
  readonly teams: readonly string[];
  readonly isDeleted: boolean;
}

export async function selectReviewedMonitors(db: Queryable): Promise<ReviewedMonitor[]> {
  const { rows } = await db.query<ReviewedMonitor>(
    `select m.id, r.definition ->> 'name' as name, coalesce(m.teams, '{}') as teams, m.deleted_at is not null as "isDeleted"
       from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision`,
  );
  return rows;
}

/** SQL: the incidents whose latest correction marks them as a false alarm. */
const FALSE_ALARMS = `select incident as id
  from (select distinct on (incident) incident, kind from incident_correction order by incident, at desc) as latest
 where kind = 'false_alarm'`;

export async function selectFalseAlarms(db: Queryable): Promise<Set<Uuid7>> {
  const { rows } = await db.query<{ id: Uuid7 }>(FALSE_ALARMS);
  return new Set(rows.map(({ id }) => id));
}

/** By monitor: how many were confirmed in the period, false alarms aside. A monitor whose incident only lasts into it has 0. */
export async function countIncidents(db: Queryable, { fromMs, toMs }: Span) {
  const { rows } = await db.query<{ monitor: string; count: number }>(
    `select monitor, count(*) filter (where opened_at >= $1)::int as count from incident
      where opened_at < $2 and (resolved_at is null or resolved_at > $1) and id not in (${FALSE_ALARMS})
      group by monitor`,
    [new Date(fromMs), new Date(toMs)],
  );
  return new Map(rows.map(({ monitor, count }) => [monitor, count]));
}

/** Those that were confirmed in the period, and with `isLasting` also those that last into it. */
export async function selectIncidentIds(
  db: Queryable,
  monitors: readonly string[],
  { fromMs, toMs }: Span,
  isLasting: boolean,
): Promise<Uuid7[]> {
  const { rows } = await db.query<{ id: Uuid7 }>(
    `select id from incident
      where monitor = any($1::text[]) and opened_at < $3 and id not in (${FALSE_ALARMS})
        and (opened_at >= $2 or $4 and (resolved_at is null or resolved_at > $2))`,
    [monitors, new Date(fromMs), new Date(toMs), isLasting],
  );
  return rows.map(({ id }) => id);
}

/** Each shared channel that was ever written, as the audit log last saw it. */
export async function selectWrittenChannels(db: Queryable) {
  const { rows } = await db.query<{ definition: Channel }>(
    `select distinct on (subject) detail -> 'version' as definition from audit
      where action = 'channel.written' and detail -> 'version' ? 'type' order by subject, id desc`,
  );
  return rows.map(({ definition }) => definition);
}

export async function selectRemovedPeople(db: Queryable) {
  const { rows } = await db.query<{ id: Uuid7; name: string }>(
    `select a.id, a.name from account a join token on token.id = a.token_id
      where a.removed_at is not null or token.revoked_at is not null`,
  );
  return rows;
}
