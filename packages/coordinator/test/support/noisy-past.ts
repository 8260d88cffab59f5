/** A past of many outages, each a copy of the rows of one real outage with its pages. */
import type { Sql } from './database.ts';

export interface Noise {
  /** A resolved incident whose messages were delivered. */
  readonly original: { readonly id: string; readonly monitor: string };
  readonly monitors: readonly string[];
  /** The first outage of each monitor. */
  readonly fromMs: number;
  readonly everyMs: number;
  readonly count: number;
  readonly lengthMs: number;
}

export async function insertNoisyPast(sql: Sql, noise: Noise): Promise<void> {
  const { original, monitors, fromMs, everyMs, count, lengthMs } = noise;
  const copy = (column: string): string =>
    `replace(replace(replace(${column}::text, $1, o.id::text), '"' || $2 || '"', '"' || o.monitor || '"'),
             initcap($2), initcap(o.monitor))`;
  await sql.rows(
    `with o as materialized (
       select monitor, ms, to_timestamp(ms / 1e3) as at, to_timestamp((ms + $7) / 1e3) as ended_at,
              (lpad(to_hex(ms), 12, '0') || '7000' || '8' || left(md5(monitor), 15))::uuid as id
         from unnest($3::text[]) with ordinality as m (monitor, place), generate_series(0, $6::int - 1) as n,
              lateral (select $4::bigint + n * $5::bigint + (place - 1) * $5 / cardinality($3) as ms) as began),
     first as (select * from incident where id::text = $1),
     incidents as (
       insert into incident (id, monitor, kind, verdict, summary, opened_at, resolved_at)
       select o.id, o.monitor, kind, verdict, summary - 'failedAt', o.at, o.ended_at from o, first),
     spans as (
       insert into timeline (monitor, at_ms, state)
       select monitor, ms, 'down' from o union all select monitor, ms + $7::bigint, 'up' from o),
     events as (
       insert into alert_event (key, step, facts, message, at, routed_at)
       select o.id, step, ${copy('facts')}::jsonb, ${copy('message')}::jsonb, moment, moment
         from o, alert_event e, lateral (select case step when 'opened' then o.at when 'resolved' then o.ended_at
                                                else o.at + (o.ended_at - o.at) / 2 end as moment) as m
        where e.key = $1 order by moment)
     insert into outbox (channel, incident, keys, payload, created_at, delivered_at)
     select channel, o.id, array[o.id::text], ${copy('payload')}::jsonb, moment, moment
       from o, outbox b, lateral (select case payload ->> 'type' when 'incident.opened' then o.at
                                         else o.ended_at end as moment) as m
      where b.incident::text = $1 order by moment`,
    [original.id, original.monitor, monitors, fromMs, everyMs, count, lengthMs],
  );
}
