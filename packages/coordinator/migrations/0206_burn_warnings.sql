-- A burn rate alert is a warning, so that it is listed and acknowledged like any other. Its monitors are no
-- sightings, because it does not end with them.
alter table warning add column slo text, add column slo_monitors text[];

-- A trigger, because a coordinator of 0.7.0 ends the alert without knowing of its warning.
create function resolve_burn_warning() returns trigger language plpgsql as $$
begin
  update warning
     set resolved_at = greatest(opened_at, (new.message ->> 'at')::timestamptz), resolution = new.message ->> 'summary'
   where kind = 'burn' and subject = new.key and resolved_at is null;
  return null;
end $$;

create trigger resolve_burn_warning after insert on alert_event for each row
  when (new.step = 'resolved' and new.key like 'slo/%') execute function resolve_burn_warning();

-- The next reminder of an open anomaly can be acknowledged.
update alert_event e set message = e.message || jsonb_build_object('warning', w.id)
  from warning w
 where w.resolved_at is null and w.alert_key like 'anomaly/%'
   and e.id = (select max(id) from alert_event where key = w.alert_key and step in ('opened', 'updated'));
