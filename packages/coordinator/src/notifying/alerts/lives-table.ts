/**
 * Reads alerts from the router's state and its events, so an event counts before it is routed. A key can be used
 * again: the events of one alert lie between two that resolve that key.
 */
import { fromStoredAlert, type StoredAlert } from '@trustmonitor/alerting/routing';
import { writeAckQuery } from '../../platform/store/acknowledgement.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { AlertMessage } from '../../messages/story.ts';
import { readAck, withoutRepeats, type Alert, type AlertQuery } from './alert.ts';
import { ALERT, ALERT_A } from '../../platform/store/alert-state.ts';

/** As in the index `alert_event_by_alert`, of the event `e`. */
export const ID = `(coalesce(e.message ->> 'incident', e.message ->> 'warning', e.message ->> 'notice') collate "C")`;
export const IS_NEWS = `e.step in ('opened', 'updated') and e.key not like 'flapping/%'`;

/** An event of each alert that may be open. */
const listOpen = (isWanted = 'true'): string => `(
  select distinct on (e.key) e.* from alert_event e
   where ${IS_NEWS} and e.id = any(array(
           select ${ALERT.newestEvent} from alert
            where ${isWanted} and ended_at is null and ${ALERT.isFiring}
           union all select id from alert_event where ${isWanted} and routed_at is null))
   order by e.key, e.id desc)`;
const IS_RESOLVED = `exists (select from alert_event where key = e.key and step = 'resolved' and id > e.id)`;

/** An aggregate that differs after any write to these events, and when an acknowledgement among them has expired. */
const EVENTS_STAMP = `concat_ws(' ', count(*), sum(xmin::text::bigint), count(*) filter (where ack_until > $now))`;
const STAMP = `concat_ws(' ', (select ${EVENTS_STAMP} from alert_event where key = given.key),
                         (select xmin from alert where key = given.key))`;

export interface StampedAlert extends Alert {
  /** Changes with its events and its state. */
  readonly stamp: string;
}

interface Row extends Omit<StampedAlert, 'ack' | 'facts' | 'state'> {
  readonly state: StoredAlert | null;
  /** Only until they are routed. The router keeps its own up to date with the settings. */
  readonly facts: Alert['facts'] | null;
  readonly ack: AlertMessage | null;
}

/** `events` selects the key and the id of any event of each alert. */
async function selectLives(
  db: Queryable,
  events: string,
  values: unknown[],
): Promise<StampedAlert[]> {
  const { rows } = await db.query<Row>(
    `select ${ID} as id, ${STAMP} as stamp, e.message, a.state, coalesce(answer.id, 0)::float8 as "ackEvent",
            coalesce(answer.facts #> '{ack,isInherited}' = 'true', false) as "isAckInherited",
            case when a.state is null or e.routed_at is null then e.facts end as facts,
            coalesce(floor(extract(epoch from life.ended_at) * 1000)::float8,
                     case when e.routed_at is not null then ${ALERT_A.resolvedAtMs} end) as "resolvedAtMs",
            (select message from (${writeAckQuery({ key: 'given.key', ids: 'life.ids', endedAt: 'life.ended_at' })}) held) as ack
       from (${events}) as given (key, event)
      cross join lateral (
            select int8range(max(id) filter (where id < given.event), min(id) filter (where id >= given.event)) as ids,
                   min(at) filter (where id >= given.event) as ended_at
              from alert_event where key = given.key and step = 'resolved') life
      cross join lateral (select * from alert_event e where key = given.key and id <@ life.ids and ${IS_NEWS}
                           order by id + 0 desc limit 1) e
       left join lateral (select id, facts from alert_event where key = given.key and id <@ life.ids and step = 'acknowledged'
                           order by id + 0 desc limit 1) answer on true
       left join lateral (select state from alert
                           where key = given.key and ${ALERT.newestEvent} <@ life.ids limit 1) a on true
      where ${ID} is not null`,
    values,
  );
  return withoutRepeats(
    rows.flatMap((row) => {
      const state = row.state && fromStoredAlert(row.state);
      const facts = row.facts ?? state?.facts;
      return facts === undefined
        ? []
        : { ...row, state, facts, ack: readAck(row.ack ?? undefined) };
    }),
  );
}

const BY = {
  // An outage that had no incident, or whose incident a failover lost, is continued by a later one.
  id: `select found.* from unnest($1::uuid[]) as asked (id), lateral (
         select e.key, e.id from alert_event e
          where ${IS_NEWS} and ${ID} = coalesce(
                  (select i.id from doubted_incident d join incident i using (monitor)
                    where d.incident = asked.id and i.resolved_at is null),
                  (select incident from carried_alert
                    where key = asked.id::text and incident is not null order by id desc limit 1),
                  asked.id)::text
          order by e.id + 0 desc limit 1) found`,
  key: `select e.key, max(e.id) from alert_event e where e.key = any($1::text[]) and ${IS_NEWS} group by e.key`,
  group: `select key, ${ALERT.newestEvent} from alert
           where ended_at is null and ${ALERT.isFiring}
             and ${ALERT.group} = any($1::text[])`,
  monitor: `select e.key, max(e.id) from incident i join alert_event e on e.key = i.id::text
             where i.monitor = any($1::text[]) and i.resolved_at is null and ${IS_NEWS} group by e.key`,
  acknowledger: `select e.key, e.id from ${listOpen()} e where exists (
                   select from alert_event where key = e.key and message #>> '{acknowledged,by}' = any($1::text[]))`,
};

/** The id of a regional outage leads to the incident that has taken its place. */
export async function selectAlertsBy(
  db: Queryable,
  by: keyof typeof BY,
  names: readonly string[],
): Promise<Alert[]> {
  if (names.length === 0) return [];
  const all = await selectLives(db, BY[by], [names]);
  if (by !== 'id') return all;
  const later = all.flatMap(({ state }) => state?.continuedAs ?? []);
  const current = all.filter(({ state }) => state?.continuedAs === undefined);
  return withoutRepeats([...current, ...(await selectAlertsBy(db, 'key', later))]);
}

/** Those that had these keys at that time. */
export function selectAlertsAt(db: Queryable, keys: readonly string[], at: string) {
  return selectLives(
    db,
    `select e.key, max(e.id) from alert_event e
      where e.key = any($1::text[]) and ${IS_NEWS} and (e.message ->> 'since')::timestamptz <= $2 group by e.key`,
    [keys, at],
  );
}

/** The keys of those that have changed since they were read. */
export async function selectOutdated(
  db: Queryable,
  alerts: readonly StampedAlert[],
): Promise<string[]> {
  if (alerts.length === 0) return [];
  const { rows } = await db.query<{ key: string }>(
    `select key from unnest($1::text[], $2::text[]) as given (key, stamp)
       left join (select key, ${EVENTS_STAMP} as stamp from alert_event where key = any($1) group by key) e using (key)
       left join alert a using (key)
      where given.stamp <> concat_ws(' ', e.stamp, a.xmin)`,
    [alerts.map(({ facts }) => facts.key), alerts.map(({ stamp }) => stamp)],
  );
  return rows.map(({ key }) => key);
}

/**
 * Our own open alerts are all read, except those with the keys `known`, because a line can stand for many. Those of
 * sources, which come by the thousand, and resolved ones are read by the page.
 */
export function selectAlertPage(
  db: Queryable,
  query: AlertQuery,
  known: readonly string[] = [],
): Promise<StampedAlert[]> {
  const { state, reach, severity, monitor, source, slo, from, to, before, limit } = query;
  const teams = reach.teams?.map(({ id }) => id);
  if (state === 'resolved') {
    const monitors = `(jsonb_build_array(e.facts #> '{monitor,id}') || coalesce(e.facts -> 'covers', '[]'))`;
    return selectLives(
      db,
      `select distinct on (${ID}) e.key, e.id from alert_event e
        where ${IS_NEWS} and ${ID} < coalesce(substr($1, 2), 'g') and ${IS_RESOLVED}
          and ($3::text[] is null or e.facts #> '{monitor,teams}' ?| $3
               or ${monitors} ?| array(select id from monitor where teams && $3))
          and ($4::text is null or e.facts ->> 'source' = $4)
          and ($5::text is null or ${monitors} ? $5
               or ${ID} in (select warning::text from warning_monitor where monitor = $5))
          and ($6::text is null or e.message ->> 'slo' = $6)
          and (e.message ->> 'since')::timestamptz <@ tstzrange($7, $8)
        order by ${ID} desc limit $2`,
      [before, limit, teams, source, monitor, slo, from, to],
    );
  }
  const place = `(case when e.facts ->> 'severity' in ('critical', 'error') then '2' else '0' end || ${ID})`;
  return selectLives(
    db,
    `with unresolved as (select * from ${listOpen('key <> all($6::text[])')} e where not ${IS_RESOLVED})
     select key, id from unresolved where not facts ? 'source'
     union all
     (select key, id from unresolved e
       where e.facts ? 'source' and ${place} < coalesce($1, 'g')
         and ($3::text[] is null or e.facts #> '{monitor,teams}' ?| $3)
         and ($4::text is null or e.facts ->> 'source' = $4)
         and ($5::text[] is null or e.facts ->> 'severity' = any($5))
       order by ${place} desc limit $2)`,
    [before, (monitor ?? slo) === undefined ? limit : 0, teams, source, severity, known],
  );
}
