-- The ids of the journal's rows whose votes are live events of this row, before those in `events`.
alter table event add column journal_rows uuid[];

-- 0.6.0 streams only `events`, so these hold all votes while it runs.
alter table coordinator add column streams_journal boolean not null default false;
