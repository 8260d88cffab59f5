create or replace function insert_timeline_changes(monitors text[], starts_ms bigint[], states text[], marks text[])
  returns void language plpgsql set plan_cache_mode = force_generic_plan as $$
begin
  insert into timeline (monitor, at_ms, state, regions)
  select distinct on (monitor, at_ms) monitor, at_ms, state, nullif(regions, 'null')::jsonb
    from unnest(monitors, starts_ms, states, marks) with ordinality as c (monitor, at_ms, state, regions, n)
   order by monitor, at_ms, n desc
  on conflict (monitor, at_ms) do update set state = excluded.state, regions = excluded.regions;
end $$;
