-- Whose a monitor was is recorded when it changes hands. A coordinator fills these tables at its start with what earlier
-- releases wrote, because that takes the matching of selectors.

-- The lasting identity behind a group's name. `origin` is the group that its first monitor came from, and `former_clients`
-- have stopped naming it: together they tell a rename that was made step by step.
create table monitor_group (
  id uuid primary key default gen_random_uuid(),
  name text not null,
  created_at timestamptz not null default now(),
  ended_at timestamptz,
  origin uuid,
  former_clients text[] not null default '{}'
);
create unique index monitor_group_by_name on monitor_group (name) where ended_at is null;

-- A monitor's time in one group, from `revision` to `last_revision`. The first has no `began_at`.
-- `clients` had it when it ended, as `status_page/ID`, `sla/ID` or `channel/ID`; one that is deleted has `/UUID` appended.
-- `dropped` are the pages that showed it for a while. `teams` are set if it ended with a move.
create table tenure (
  monitor text not null,
  revision integer not null,
  last_revision integer,
  group_id uuid,
  began_at timestamptz,
  ended_at timestamptz,
  clients text[] not null default '{}',
  dropped text[] not null default '{}',
  teams text[],
  primary key (monitor, revision)
);
create index tenure_by_group on tenure (group_id, ended_at);

-- Which outages of its incident group a status update explains. Null: only its own.
alter table incident_note add column audience jsonb;
create index incident_note_without_audience on incident_note (id)
  where is_public and incident is not null and audience is null;

-- The time that a group's report covers of each monitor. Null: the whole period.
alter table report_link add column parts jsonb;
alter table sla_delivery add column parts jsonb;

-- The terms of a deleted SLA, under its key in `tenure.clients`. They still apply to the reports of its time.
create table ended_sla (
  key text primary key,
  spec jsonb not null,
  ended_at timestamptz not null
);
