-- A rollout is recorded when it starts, and gets its outcome when it ends. Meanwhile `outcome` is 'succeeded', so
-- that the previous release also blames it for an outage.
alter table deployment add column is_running boolean not null default false;
-- Null while it runs, and for a deployment that was recorded as one moment.
alter table deployment add column finished_at timestamptz;
