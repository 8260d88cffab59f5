-- Volatile, so that it sees what was committed while an earlier call of the same statement waited for the log.
create or replace function is_newest_keyring(ring_version bigint) returns boolean language plpgsql as $$
begin
  return coalesce((select max(version) from keyring), 0) <= ring_version;
end $$;
