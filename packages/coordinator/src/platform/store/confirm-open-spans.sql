-- Returns the monitors whose open span at `now_ms` is as given, and began no later.
create or replace function confirm_open_spans(
  monitors text[], starts_ms bigint[], states text[], marks text[], last_rounds timestamptz[], expiries timestamptz[],
  now_ms bigint
) returns setof text language plpgsql
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
begin
  return query
    select given.monitor
      from unnest(monitors, starts_ms, states, marks, last_rounds, expiries)
             as given (monitor, at_ms, state, regions, last_round_at, stands_until),
           current_state(given.monitor) as s,
           lateral (select at_ms, state, regions from timeline where monitor = given.monitor and at_ms <= now_ms
                     order by at_ms desc limit 1) as t
     where s.last_round_at = given.last_round_at and s.traced_at = given.last_round_at
       and s.stands_until = given.stands_until
       and t.at_ms <= given.at_ms and t.state = given.state and coalesce(t.regions, 'null') = given.regions::jsonb;
end $$;
