-- The regions that the newest key ring marks as private, each with the only team that may use it.
create table private_region (
  region text primary key,
  team   text
);
create trigger count_change after insert or update or delete on private_region
  for each row execute function count_change();
create trigger count_truncation after truncate on private_region execute function count_change();

-- 0.7.0 would send every monitor to a private region, with its secrets. So no region becomes private while it runs,
-- and it cannot register while there is one.
alter table coordinator add column knows_private_regions boolean not null
  default (current_setting('trustmonitor.knows_private_regions', true) is not distinct from 'on');

create function register_and_renew_leases(
  coordinator_id text, coordinator_name text, broker_state text, ttl_seconds float8, live_seconds float8,
  is_flushed boolean,
  out owned json, out leases json, out live json, out "isBesideOlder" boolean, out "nowMs" float8
) language plpgsql as $$
begin
  perform set_config('trustmonitor.knows_private_regions', 'on', true);
  select * into owned, leases, live, "isBesideOlder", "nowMs"
    from renew_leases(coordinator_id, coordinator_name, broker_state, ttl_seconds, live_seconds, is_flushed);
end $$;

create function refuse_beside_private_regions() returns trigger language plpgsql as $$
begin
  if exists (select from private_region) then
    raise 'this release would send every monitor to the private regions: remove them with 0.8.0 first, or make them public';
  end if;
  return new;
end $$;

create trigger refuse_beside_private_regions before insert on coordinator
  for each row when (not new.knows_private_regions) execute function refuse_beside_private_regions();
