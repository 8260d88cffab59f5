create or replace function tell_alerts_changed() returns trigger language plpgsql as $$
begin
  perform send_signal('tm_alert', '');
  return null;
end $$;
