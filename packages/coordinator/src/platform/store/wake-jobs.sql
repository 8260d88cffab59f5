-- Wakes the jobs of a calm coordinator (`runtime/calm.ts`) after a write by any client.
create or replace function wake_jobs() returns trigger language plpgsql as $$
begin
  perform pg_notify('tm_change', '');
  return null;
end $$;
