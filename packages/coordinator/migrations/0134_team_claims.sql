-- The teams that own a row. Null until a coordinator has decided (platform/teams/review.ts): it does so when it
-- starts, and again for the rows that an earlier release writes during a rolling upgrade.
alter table monitor add column teams text[];
create index monitor_unclaimed on monitor (id) where teams is null;

-- { teams, isJoint }
alter table slo add column claim jsonb;
alter table silence add column claim jsonb;
alter table status_page add column claim jsonb;
alter table maintenance_window add column claim jsonb;
-- An occurrence outlives an edit of its window.
alter table maintenance_occurrence add column claim jsonb;
