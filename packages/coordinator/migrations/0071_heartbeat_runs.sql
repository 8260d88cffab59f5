-- Runs that a job started under an id of its own, has not ended, and must end in time.
create table heartbeat_run (
  monitor     text not null references heartbeat (monitor) on delete cascade,
  rid         text not null,
  started_at  timestamptz not null,
  due_at      timestamptz not null,
  primary key (monitor, rid)
);

-- The start of the oldest unfinished run without an id, whose deadline is run_due_at.
alter table heartbeat add column run_started_at timestamptz;

alter table ping
  add column rid text,
  drop constraint ping_kind_check,
  add constraint ping_kind_check check (kind in ('ok', 'fail', 'start', 'log'));
