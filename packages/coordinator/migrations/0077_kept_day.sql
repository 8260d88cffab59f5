-- When each verdict applied on a day with an incident or maintenance; see src/history/timeline/legacy-table.ts.
create table kept_day (
  monitor  text not null,
  at       timestamptz not null,
  rounds   integer not null,
  -- Three numbers for each span: its verdict, its start and its end in milliseconds of the day.
  spans    integer[] not null,
  primary key (monitor, at)
);

insert into kept_day (monitor, at, rounds, spans)
select monitor, starts_at, coalesce((measured ->> 'count')::int, 0),
       array(select part
               from jsonb_array_elements(measured -> 'spans') with ordinality as s (span, n),
                    unnest(array[
                      array_position('{up,degraded,partial,down,unknown}', span ->> 'verdict') - 1,
                      ((span ->> 'fromMs')::numeric - extract(epoch from starts_at) * 1000)::int,
                      ((span ->> 'toMs')::numeric - extract(epoch from starts_at) * 1000)::int
                    ]) with ordinality as p (part, i)
              order by n, i)
  from sla_day where starts_at < now();
