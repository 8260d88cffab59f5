-- A composite follows its members at once, whichever coordinator or release decides them.
create or replace function tell_member_changed() returns trigger language plpgsql as $$
begin
  if exists (select from monitor_revision where is_composite(definition)) then
    perform send_signal('tm_member', coalesce(new.monitor, old.monitor));
  end if;
  return null;
end $$;
