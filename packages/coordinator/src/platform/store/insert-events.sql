-- The lock (`events` in advisory-locks.ts) makes rows visible in sequence order, so a reader never skips a lower number.
create or replace function insert_events(live_events jsonb, vote_rows uuid[]) returns void language plpgsql as $$
begin
  if live_events = '[]' and cardinality(vote_rows) = 0 then return; end if;
  perform pg_advisory_xact_lock(7070004);
  insert into event (events, journal_rows) values (live_events, nullif(vote_rows, '{}'));
end $$;
