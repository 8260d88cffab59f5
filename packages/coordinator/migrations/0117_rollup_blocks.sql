-- The older parts of a bucket that is rolled up, in one row for each monitor: the minutes of an hour, or the hours of a
-- day (src/platform/store/rollups/rollup-block.ts). Existing rows are packed in the background.
create table rollup_block (
  at             timestamptz not null,
  level          text not null check (level in ('hour', 'day')),
  monitor        text not null,
  -- An element for each row of `rollup_minute` or `rollup_hour`. A slot is the number of the minute or hour. An array
  -- that would hold only zeros or nulls is null.
  slots          smallint[],
  regions        text[],
  up             integer[],
  down           integer[],
  abstain        integer[],
  slow           integer[],
  failures       jsonb[],
  total_us       bigint[],
  -- A histogram is its first bucket and a byte for each bucket from there on, or else [buckets, counts].
  first_buckets  smallint[],
  histograms     bytea[],
  large_counts   jsonb[],
  measurements   jsonb[],
  -- The same for `verdict_minute` or `verdict_hour`.
  verdict_slots  smallint[],
  v_up           integer[],
  v_degraded     integer[],
  v_partial      integer[],
  v_down         integer[],
  v_unknown      integer[],
  v_up_ms        integer[],
  v_degraded_ms  integer[],
  v_partial_ms   integer[],
  v_down_ms      integer[],
  v_unknown_ms   integer[],
  primary key (monitor, level, at)
) with (toast_tuple_target = 128);
create index rollup_block_by_time on rollup_block (level, at);
-- Every array is compressed, and stays in its row.
alter table rollup_block
  alter level set storage main,
  alter monitor set storage main,
  alter slots set storage main,
  alter regions set storage main,
  alter up set storage main,
  alter down set storage main,
  alter abstain set storage main,
  alter slow set storage main,
  alter failures set storage main,
  alter total_us set storage main,
  alter first_buckets set storage main,
  alter histograms set storage main,
  alter large_counts set storage main,
  alter measurements set storage main,
  alter verdict_slots set storage main,
  alter v_up set storage main,
  alter v_degraded set storage main,
  alter v_partial set storage main,
  alter v_down set storage main,
  alter v_unknown set storage main,
  alter v_up_ms set storage main,
  alter v_degraded_ms set storage main,
  alter v_partial_ms set storage main,
  alter v_down_ms set storage main,
  alter v_unknown_ms set storage main;

-- Earlier releases read neither these blocks nor round blocks with binary numbers, and roll up only with shard 0.
alter table coordinator add column shares_history boolean not null default false;
