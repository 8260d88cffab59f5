-- The monitors that have no verdict now: why, and how that was announced. A row goes when its monitor has a
-- verdict again. See src/notifying/self-monitoring/notices/unknown-monitors.ts.
create table unknown_monitor (
  monitor    text primary key,
  seen_at    timestamptz not null default now(),
  -- From its last round; null until that is read.
  cause      text,
  reason     text,
  read_at    timestamptz,
  announced  text check (announced in ('named', 'together', 'before_upgrade'))
);

-- The previous release has one notice for these, which stays open until they recover.
insert into unknown_monitor (monitor, announced)
select monitor, 'before_upgrade' from monitor_state
 where verdict = 'unknown' and state -> 'unknown' -> 'alerted' = 'true'::jsonb;
