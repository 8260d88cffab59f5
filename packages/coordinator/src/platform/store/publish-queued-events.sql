-- Runs at the commit. The first call of a transaction publishes all that it has queued, as one row of `event`.
create or replace function publish_queued_events() returns trigger language plpgsql
set enable_seqscan = off set jit = off as $$
declare
  published jsonb;
begin
  if not exists (select from queued_event where id = new.id) then return null; end if;
  -- No other transaction's rows are visible, because each deletes its own before it commits.
  with queued as (delete from queued_event where id >= new.id returning id, events)
  select jsonb_agg(event || jsonb_strip_nulls(jsonb_build_object(
           'at', to_char(coalesce((event ->> 'at')::timestamptz, statement_timestamp()) at time zone 'UTC',
                         'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"'),
           -- A warning is stored before the monitors that see it.
           'monitor', (select monitor from warning_monitor where warning = (event ->> 'warning')::uuid
                        order by is_seen desc, monitor limit 1))) order by id, place)
    into published
    from queued, jsonb_array_elements(events) with ordinality as listed (event, place);
  perform insert_events(published, '{}');
  return null;
end $$;
