-- Monitors share a warning only within their teams.
alter table warning add column teams text[] not null default '{}';
drop index warning_open;
create unique index warning_open on warning (kind, subject, teams) where resolved_at is null;
