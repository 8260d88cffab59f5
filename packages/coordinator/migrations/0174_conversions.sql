-- The conversions of earlier releases' data that are done. See src/platform/store/upgrade.ts.
create table conversion (
  name     text primary key,
  done_at  timestamptz not null default now()
);

-- A coordinator older than 0.6.0 may have been suspended during the upgrade. It would roll up and pack hours without the
-- journal's rounds, and write what is no longer converted. Every renewal of its leases begins with this insert.
create function refuse_older_coordinator() returns trigger language plpgsql as $$
begin
  if exists (select from conversion) then
    raise exception 'this coordinator is older than 0.6.0, and the database has been upgraded: upgrade it too';
  end if;
  return new;
end $$;
create trigger refuse_older_coordinator before insert on coordinator
  for each row when (not new.reads_sheets) execute function refuse_older_coordinator();
