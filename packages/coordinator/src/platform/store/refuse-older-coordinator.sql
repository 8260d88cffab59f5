-- Every release begins each renewal of its leases with an insert into `coordinator`. So this also stops one that runs.
create or replace function refuse_older_coordinator() returns trigger language plpgsql as $$
begin
  if exists (select from required_version where version > new.version) then
    raise 'this coordinator is too old for the database, which has been upgraded: upgrade it too';
  end if;
  return new;
end $$;
