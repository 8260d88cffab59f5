-- Locks the monitors' open incidents. Returns the monitors that have the expected one, or none where it is null.
create or replace function lock_expected_incidents(monitors text[], incidents uuid[]) returns setof text language plpgsql
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_nestloop = off set jit = off as $$
begin
  return query
    with locked as materialized (
      select id, monitor from incident where monitor = any (monitors) and resolved_at is null
       -- The order of the ids. By `id` itself, a plan for a small table may scan the whole primary key.
       order by uuid_send(id) for no key update)
    select monitor from unnest(monitors, incidents) as expected (monitor, id) left join locked using (monitor)
     where locked.id is not distinct from expected.id;
end $$;
