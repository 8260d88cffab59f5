-- A trigger also sees what plain SQL writes.
create or replace function note_timeline_edit() returns trigger language plpgsql as $$
begin
  if tg_op = 'TRUNCATE' then
    delete from timeline_total;
  end if;
  if tg_op in ('INSERT', 'UPDATE') then
    insert into timeline_edit (monitor, at_ms) select monitor, min(at_ms) from added group by monitor;
  end if;
  if tg_op in ('UPDATE', 'DELETE') then
    insert into timeline_edit (monitor, at_ms) select monitor, min(at_ms) from removed group by monitor;
  end if;
  return null;
end $$;
