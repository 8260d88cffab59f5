-- A trigger also sees what earlier releases and plain SQL write.
create or replace function count_change() returns trigger language plpgsql as $$
declare
  counted constant text := 'trustmonitor.counted_' || tg_table_name;
  free integer := 0;
begin
  -- Once for each transaction and table.
  if current_setting(counted, true) = 'on' then return null; end if;
  perform set_config(counted, 'on', true);
  -- It takes a row that no open transaction has, so it never waits.
  while not pg_try_advisory_xact_lock(7070178, free) loop free := free + 1; end loop;
  -- The step is random, so a database that has lost commits does not reach an old version by other changes.
  insert into change_counter as old_row (slot, version, table_name)
  values (hashtext(concat(free, tg_table_name)), 1 + floor(random() * 1e6), tg_table_name)
  on conflict (slot) do update
    set version = old_row.version + excluded.version,
        -- If two tables ever share a row, it stands for all.
        table_name = case when old_row.table_name = excluded.table_name then old_row.table_name end;
  return null;
end $$;
