-- An earlier release edits rows without deciding their teams, in a rolling upgrade or after a rollback. So an edit
-- makes them undecided, and this release stores them again in the same transaction.
create function forget_teams() returns trigger language plpgsql as $$
begin
  new.teams := null;
  return new;
end $$;
create trigger monitor_revised before update of revision on monitor
  for each row when (old.revision <> new.revision) execute function forget_teams();

create function forget_claim() returns trigger language plpgsql as $$
begin
  new.claim := null;
  return new;
end $$;
create trigger slo_reselected before update of definition on slo
  for each row when (old.definition -> 'selector' <> new.definition -> 'selector') execute function forget_claim();
create trigger window_reselected before update of definition on maintenance_window
  for each row when (old.definition -> 'selector' <> new.definition -> 'selector') execute function forget_claim();
create trigger page_reselected before update of definition on status_page
  for each row when (old.definition -> 'groups' <> new.definition -> 'groups') execute function forget_claim();

-- The teams as they were when their monitors were last decided.
create table settled_team (
  id        text primary key,
  selector  jsonb not null
);
insert into settled_team select id, selector from team;
