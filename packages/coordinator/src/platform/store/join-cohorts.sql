create or replace function join_cohorts(monitors text[], rounds uuid[], cohorts uuid[], slots integer[])
  returns setof text language plpgsql
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
begin
  for i in 1 .. cardinality(monitors) loop
    update monitor_state s set cohort = cohorts[i], cohort_slot = slots[i], cohort_round = rounds[i]
     where s.monitor = monitors[i] and s.steady_round = rounds[i]
       and (select state = 'up' and timestamptz 'epoch' + at_ms * interval '1 millisecond' <= s.last_round_at
              from timeline where monitor = s.monitor order by at_ms desc limit 1);
    if found then return next monitors[i]; end if;
  end loop;
end $$;
