-- Rounds of hours that are over, with all their results: one row for each monitor and hour, compressed
-- (src/platform/store/rounds/block.ts). Most checks find everything well, and then only times differ.
create table round_block (
  monitor  text not null,
  hour     timestamptz not null,
  -- The last 16 bits of each round's id, so that a round is found by its id alone.
  marks    smallint[] not null,
  -- Whether any result holds warnings.
  warned   boolean not null,
  rounds   bytea not null,
  results  bytea not null,
  primary key (monitor, hour)
) partition by range (hour);
create index round_block_by_hour on round_block (hour);
-- They are compressed already.
alter table round_block alter rounds set storage external, alter results set storage external;
create table round_block_default partition of round_block default;

-- Hours whose rows are to become a block, from when it is tried.
create table block_due (
  monitor  text not null,
  hour     timestamptz not null,
  due_at   timestamptz not null default now(),
  primary key (monitor, hour)
);
create index block_due_by_time on block_due (due_at, hour);

-- What is there already: hours that have raw rows have a rollup too.
insert into block_due (monitor, hour)
select monitor, at from verdict_hour
 where at >= (select date_bin('1 hour', uuid7_time(id), 'epoch') from round order by id limit 1);
