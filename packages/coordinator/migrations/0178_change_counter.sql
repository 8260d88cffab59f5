-- The version of the tables that rarely change is the sum of these rows. While it stands, coordinators do not read
-- those tables again (`has-rows.ts`). A row changes with its transaction, so a late commit is seen like any other.
-- Vacuum must not lock the table to shrink it.
create table change_counter (
  slot integer primary key,
  version bigint not null
) with (vacuum_truncate = false);

-- A trigger also sees what earlier releases and plain SQL write.
create function count_change() returns trigger language plpgsql as $$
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

-- Not the tables that each round, keepalive or message writes: they would change the version all the time.
do $$
declare
  name text;
begin
  foreach name in array array[
    'keyring', 'channel', 'account', 'monitor', 'monitor_revision', 'monitor_anomaly', 'drain', 'quarantine',
    'notice', 'self_alert', 'unknown_monitor', 'warning', 'warning_monitor', 'traffic_ban', 'alert', 'sla'
  ] loop
    execute format('create trigger count_change after insert or update or delete on %I
                    for each row execute function count_change()', name);
    execute format('create trigger count_truncation after truncate on %I execute function count_change()', name);
  end loop;
end $$;
