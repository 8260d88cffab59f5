-- Steady rounds with their results, until their hour is packed. A row holds rounds of one commit and one minute. See
-- src/platform/store/rounds/journal-table.ts.
create table journal (
  -- The id of its newest round.
  id       uuid not null,
  -- Hours take the partitions in turn, so that a packed one is truncated.
  slot     smallint not null,
  -- For each round: its monitor's key, ascending, and the last 16 bits of its id.
  keys     integer[] not null,
  marks    smallint[] not null,
  entries  bytea not null
) partition by list (slot);
create index journal_by_id on journal (id);
alter table journal alter entries set storage external, alter keys set storage plain, alter marks set storage plain;
create table journal_0 partition of journal for values in (0);
create table journal_1 partition of journal for values in (1);
create table journal_2 partition of journal for values in (2);
create table journal_3 partition of journal for values in (3);

-- Earlier releases do not read the journal. This has a row once none of them can return.
create table journal_enabled (only_row boolean primary key default true check (only_row));
insert into journal_enabled select where not exists (select from keyring);
alter table coordinator add column reads_journal boolean not null default false;

-- What changes in `state` with every steady round. Null after any other round.
alter table monitor_state add column steady_round uuid, add column rotation bigint;
