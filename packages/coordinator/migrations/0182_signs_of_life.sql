-- Steady rounds that change nothing but their monitors' times. See src/platform/store/signs-of-life.ts.
-- A row holds one commit's rounds of a cohort: monitors of one coordinator that are due at about the same time.
create table sign_of_life (
  cohort      uuid not null,
  number      bigint not null,
  -- How long a verdict stands from the start of its round, and when all so far in the cohort have expired.
  hold_ms     integer not null,
  expires_ms  bigint not null,
  -- For each round: its monitor's `cohort_slot`, its id, when it closed, and what it changed in the engine's state.
  slots       integer[] not null,
  rounds      uuid[] not null,
  closed_ms   bigint[] not null,
  rotations   bigint[] not null,
  paces       jsonb not null,
  primary key (cohort, number)
) with (toast_tuple_target = 8160, vacuum_truncate = false, autovacuum_vacuum_threshold = 1000,
        autovacuum_analyze_threshold = 1000);

-- A monitor is in its cohort while `steady_round` equals `cohort_round`. So any write of a round takes it out,
-- also that of an earlier release.
alter table monitor_state add column cohort uuid, add column cohort_slot integer, add column cohort_round uuid;
create index monitor_state_by_cohort on monitor_state (cohort, cohort_slot) where cohort is not null;

alter table coordinator add column reads_signs_of_life boolean not null default false;

-- Writes all or none. Each sign names the one before it: if that is gone, the cohort was settled, or the database has
-- lost commits. A coordinator of an earlier release may still serve reads after its registration has expired.
create function append_signs_of_life(signs_of_life jsonb) returns boolean language plpgsql
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
begin
  if signs_of_life = '[]' then return true; end if;
  -- Waits for `settle_all_cohorts`, and then sees the registration that called it.
  lock table monitor_state in row exclusive mode;
  if exists (select from coordinator
              where not reads_signs_of_life and expires_at > clock_timestamp() - interval '1 hour')
     or exists (select from jsonb_to_recordset(signs_of_life) as given (cohort uuid, follows bigint)
                 where given.follows is not null
                   and (select true from sign_of_life where cohort = given.cohort and number = given.follows) is null)
  then
    return false;
  end if;
  insert into sign_of_life select * from jsonb_populate_recordset(null::sign_of_life, signs_of_life);
  return true;
end $$;

-- Deletes a cohort's signs that expired before this time. A round that no later one follows is written to its monitor.
create function settle_cohort(settled uuid, before_ms bigint) returns void language plpgsql
  set enable_seqscan = off set jit = off as $$
begin
  with gone as (delete from sign_of_life where cohort = settled and expires_ms < before_ms returning number),
  latest as materialized (
    select distinct on (slot) slot, number, hold_ms, round, at_ms, rotation, paces -> (place::int - 1) as pace
      from sign_of_life, unnest(slots, rounds, closed_ms, rotations) with ordinality as one (slot, round, at_ms, rotation, place)
     where cohort = settled order by slot, number desc)
  update monitor_state s
     set state = (s.state - 'pace') || jsonb_strip_nulls(jsonb_build_object('pace', latest.pace)),
         last_round_at = timestamptz 'epoch' + latest.at_ms * interval '1 millisecond',
         traced_at = timestamptz 'epoch' + latest.at_ms * interval '1 millisecond',
         stands_until = uuid7_time(latest.round) + latest.hold_ms * interval '1 millisecond',
         steady_round = latest.round, cohort_round = latest.round, rotation = latest.rotation
    from latest
   where latest.number in (select number from gone)
     and s.cohort = settled and s.cohort_slot = latest.slot
     and s.steady_round = s.cohort_round and s.steady_round < latest.round;
end $$;

-- Afterwards `monitor_state` alone is up to date, until the transaction ends.
create function settle_all_cohorts() returns void language plpgsql as $$
begin
  lock table monitor_state in exclusive mode;
  perform settle_cohort(cohort, 9223372036854775807) from (select distinct cohort from sign_of_life) as cohorts;
end $$;

-- 0.6.0 reads only `monitor_state`, and registers before it takes a shard or serves a request. So it finds exact
-- states even after a crash of this release. Every renewal of its leases begins with this insert.
create function settle_for_older_coordinator() returns trigger language plpgsql as $$
begin
  if not exists (select from coordinator where id = new.id and expires_at > clock_timestamp() - interval '1 minute') then
    perform settle_all_cohorts();
  end if;
  return new;
end $$;
create trigger settle_for_older_coordinator before insert on coordinator
  for each row when (not new.reads_signs_of_life) execute function settle_for_older_coordinator();
