-- An incident keeps at most one 'ack', on which earlier releases rely. The one that it replaces becomes
-- a 'former_ack', and an 'unack' says who took one back.
alter table incident_note
  drop constraint incident_note_kind_check,
  add constraint incident_note_kind_check check (kind in ('ack', 'former_ack', 'unack', 'note')),
  add column until timestamptz;

-- The end of an acknowledgement is no step of its own, which an earlier release could not route.
alter table alert_event add column ack_until timestamptz;
create trigger alert_event_ack_ended after update of ack_until on alert_event
  for each statement execute function tell_alerts_changed();
