-- When monitoring was last known to work. See src/notifying/self-monitoring/self-check/gaps.ts.
create table last_watched (
  one       boolean primary key default true check (one),
  at        timestamptz not null,
  -- The process that wrote it, and its machine's uptime, which no step of a clock changes.
  process   text not null,
  uptime_ms float8 not null,
  -- Why it stopped working after that, if known.
  reason    text
);
