-- A trigger also sees what earlier releases and plain SQL write.
create or replace function count_change() returns trigger language plpgsql as $$
declare
  free integer := 0;
begin
  -- Once for each transaction.
  if current_setting('trustmonitor.counted', true) = 'on' then return null; end if;
  perform set_config('trustmonitor.counted', 'on', true);
  -- It takes a row that no open transaction has, so it never waits.
  while not pg_try_advisory_xact_lock(7070178, free) loop free := free + 1; end loop;
  -- The step is random, so a database that has lost commits does not reach an old version by other changes.
  insert into change_counter as old_row values (free, 1 + floor(random() * 1e6))
  on conflict (slot) do update set version = old_row.version + excluded.version;
  return null;
end $$;
