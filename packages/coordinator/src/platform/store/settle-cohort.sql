-- Deletes a cohort's signs that expired before this time. A round that no later one follows is written to its monitor.
create or replace function settle_cohort(settled uuid, before_ms bigint) returns void language plpgsql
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
