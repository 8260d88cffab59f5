-- Wakes the jobs of a calm coordinator (src/platform/runtime/calm.ts) after a write by any client.
create function wake_jobs() returns trigger language plpgsql as $$
begin
  perform pg_notify('tm_change', '');
  return null;
end $$;

create trigger wake_jobs after insert or update on change_counter execute function wake_jobs();

-- Work for jobs that also look for it on every beat. Batches and the self-check are routine, and wake nobody.
create trigger wake_jobs after insert on log_entry
  for each row when (new.kind <> 'batch') execute function wake_jobs();
create trigger wake_jobs after insert on alert_event
  for each row when (new.key <> 'self-check') execute function wake_jobs();

-- Settings whose readers rest for minutes. They are counted, so the version reveals a notification that was lost.
do $$
declare
  name text;
begin
  foreach name in array array[
    'audit', 'ban', 'enrolled_agent', 'maintenance_occurrence', 'revoked_broker_key', 'rotation', 'rotation_override',
    'routing', 'silence', 'slo', 'status_page', 'team'
  ] loop
    execute format('create trigger count_change after insert or update or delete on %I
                    for each row execute function count_change()', name);
    execute format('create trigger count_truncation after truncate on %I execute function count_change()', name);
  end loop;
end $$;

-- Their use is no change. The other name keeps selects from these tables out of the cache.
create trigger count_validity after insert or delete or update of name, hash, scopes, expires_at, revoked_at on token
  for each row execute function count_change();
create trigger count_validity after insert or delete or update of expires_at on session
  for each row execute function count_change();
