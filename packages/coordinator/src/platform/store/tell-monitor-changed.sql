-- Notifies all coordinators of every write of a monitor.
create or replace function tell_monitor_changed() returns trigger language plpgsql as $$
begin
  perform send_signal('tm_monitor', new.id);
  return null;
end $$;
