-- Releases before 0.9.0 read the open tile from its row, and their backups must hold it. One may be running, or a recent
-- upgrade may be rolled back to one. A new database got all its migrations at the same instant.
create or replace function needs_open_tile() returns boolean language plpgsql as $$
begin
  return exists (select from coordinator where version < 9)
      or exists (select from migration upgraded, migration created
                  where upgraded.name = '0270_open_tile.sql' and created.name = '0002_log.sql'
                    and upgraded.applied_at > greatest(created.applied_at, clock_timestamp() - interval '1 hour'));
end $$;
