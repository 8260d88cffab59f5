create or replace function tell_alerts_changed() returns trigger language plpgsql as $$
begin
  perform pg_notify('tm_alert', '');
  return null;
end $$;
