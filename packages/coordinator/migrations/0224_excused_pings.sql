-- Set when our own downtime moves a rare job's deadline: when to warn that its ping is still missing.
alter table heartbeat add column warn_at timestamptz;
