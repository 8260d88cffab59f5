-- The regions that the newest key ring marks as private, each with the only team that may use it. A team that
-- 0.7.0 deletes stays here, so that its region does not open to all.
create table private_region (
  region text primary key,
  team   text
);
create trigger count_change after insert or update or delete on private_region
  for each row execute function count_change();
create trigger count_truncation after truncate on private_region execute function count_change();

-- 0.7.0 knows no private regions, and after a rollback would send them every monitor with its secrets. It does know
-- exclusions. So a revision with a wildcard also lists the private regions that it does not name, before a mark
-- up to which later releases skip (src/platform/store/revisions.ts).
create function exclude_private_regions(regions jsonb, named jsonb) returns jsonb language sql stable as $$
  with listed as (select * from jsonb_array_elements_text(coalesce(regions, named)) with ordinality as p (pattern, n)),
       written as (select jsonb_agg(pattern order by n) as patterns from listed
                    where n > all (select n from listed where pattern = '!trustmonitor-private'))
  select nullif(coalesce(
           (select jsonb_agg('!' || region order by region) || '["!trustmonitor-private"]' from private_region
             where named::text like '%*%' and not named ? region), '[]') || patterns, named)
    from written
$$;

create function exclude_private_regions_from_revision() returns trigger language plpgsql as $$
begin
  if exists (select from private_region) then
    new.regions := exclude_private_regions(new.regions, new.definition -> 'regions');
  end if;
  return new;
end $$;

create trigger exclude_private_regions before insert on monitor_revision
  for each row execute function exclude_private_regions_from_revision();

-- One that runs does not read its monitors again, so no region becomes private beside it.
alter table coordinator add column knows_private_regions boolean not null default false;
