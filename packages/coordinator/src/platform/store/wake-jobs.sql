-- Names the table that any client has written to a calm coordinator (`runtime/calm.ts`).
create or replace function wake_jobs() returns trigger language plpgsql as $$
begin
  if tg_table_name = 'change_counter' then
    perform pg_notify('tm_change', new.table_name);
  else
    perform pg_notify('tm_change', tg_table_name);
  end if;
  return null;
end $$;
