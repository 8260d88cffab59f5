-- An earlier release edits rows without deciding their teams, in a rolling upgrade or after a rollback. So an edit
-- makes them undecided, and this release stores them again in the same transaction.
create or replace function forget_teams() returns trigger language plpgsql as $$
begin
  new.teams := null;
  return new;
end $$;
