-- Each row begins a span of a monitor's timeline, which lasts until its next row. See src/platform/store/timeline.ts.
create table timeline (
  at_ms    bigint not null,
  monitor  text not null,
  state    text not null
           check (state in ('up', 'degraded', 'partial', 'down', 'unknown', 'paused', 'unwatched', 'legacy')),
  primary key (monitor, at_ms) include (state)
);
create index timeline_legacy on timeline (monitor) where state = 'legacy';

alter table monitor_state
  -- When the last round's verdict expires.
  add column stands_until timestamptz,
  -- A copy of last_round_at that earlier releases do not write: if it is behind, the timeline lacks their rounds.
  add column traced_at timestamptz;

-- The past is one span for now. Coordinators fill it in, in the background (src/history/timeline/backfill.ts).
insert into timeline (monitor, at_ms, state) select id, 0, 'legacy' from monitor;

with present as (
  select m.id, last.verdict, uuid7_time(last.id) as opened_at, last.interval_ms,
         m.deleted_at is not null or r.definition ->> 'enabled' = 'false' as is_paused,
         s.state #>> '{incident,kind}' = 'down' as is_down,
         greatest(m.updated_at, s.last_round_at, (select max(resolved_at) from incident where monitor = m.id)) as changed_at
    from monitor m
    join monitor_revision r on r.monitor = m.id and r.revision = m.revision
    left join monitor_state s on s.monitor = m.id
    left join lateral (
      select id, verdict, (select (definition ->> 'intervalMs')::bigint from monitor_revision v
                            where v.monitor = m.id and v.revision = round.revision) as interval_ms
        from round where monitor = s.monitor order by id desc limit 1) as last on true),
traced as (
  update monitor_state
     set traced_at = last_round_at,
         stands_until = coalesce(opened_at + 2 * interval_ms * interval '1 millisecond', last_round_at)
    from present where present.id = monitor)
insert into timeline (monitor, at_ms, state)
select id, round(extract(epoch from case when is_paused then changed_at else coalesce(opened_at, changed_at) end) * 1000),
       case when is_paused then 'paused' when is_down then 'down' else coalesce(verdict, 'unwatched') end
  from present
on conflict do nothing;
