-- A composite is stored as a heartbeat with a period of zero.
create index monitor_revision_composite on monitor_revision (monitor, revision)
  where definition #>> '{check,heartbeat,periodMs}' = '0';

-- A composite follows its members at once, whichever coordinator or release decides them.
create function tell_member_changed() returns trigger language plpgsql as $$
begin
  if exists (select from monitor_revision where definition #>> '{check,heartbeat,periodMs}' = '0') then
    perform pg_notify('tm_member', coalesce(new.monitor, old.monitor));
  end if;
  return null;
end $$;

create trigger member_changed after update of verdict on monitor_state
  for each row when (old.verdict is distinct from new.verdict) execute function tell_member_changed();
create trigger member_reset after insert or delete on monitor_state
  for each row execute function tell_member_changed();
-- Checks that resume after a gap may bring the same verdict as before it.
create trigger member_measured after insert on timeline
  for each row execute function tell_member_changed();
