-- One version replaces the flags of what a coordinator can read: see src/platform/store/upgrade.ts. The default is for 0.6.0
-- and all before it. The flags stay as columns, because a release that is rolled back to writes them.
alter table coordinator add column version smallint not null default 6;
update coordinator set version = case when knows_private_regions then 8 else 7 end where reads_signs_of_life;

-- A coordinator below any of these cannot register.
create table required_version (version smallint primary key);

drop function settle_for_older_coordinator, refuse_beside_private_regions cascade;
alter table coordinator drop column knows_private_regions;
create or replace trigger refuse_older_coordinator before insert on coordinator
  for each row execute function refuse_older_coordinator();

-- `renew_leases` returns from its source file, with one more parameter.
drop function register_and_renew_leases, renew_leases;
