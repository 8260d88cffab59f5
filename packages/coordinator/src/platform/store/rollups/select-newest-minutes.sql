-- The newest text of each monitor, on its newest sheet of an hour after `since`.
-- The planner expects few rows to hold a monitor, and would read and sort the sheet's whole hour: 13 times the work.
create or replace function select_newest_minutes(monitor_ids text[], since timestamptz)
  returns table (monitor text, at_ms double precision, minute text)
  language plpgsql stable
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off set jit = off
as $$
begin
  return query
    select id, date_part('epoch', newest.at) * 1000, newest.sums ->> id
      from unnest(monitor_ids) as id,
           lateral (select d.sheet from rollup_due d
                     where d.level = 'hour' and d.monitor = id and d.at > since order by d.at desc limit 1) as due,
           lateral (select s.at, s.sums from minute_sheet s
                     where s.sheet = due.sheet and s.sums ? id order by s.at desc limit 1) as newest;
end $$;
