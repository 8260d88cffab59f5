-- A monitor's row of `monitor_state`, as if each round had updated it. It has no settings, so that the planner inlines it.
create or replace function current_state(monitor_id text) returns table (
  monitor text, verdict text, state jsonb, last_round_at timestamptz, traced_at timestamptz, stands_until timestamptz,
  steady_round uuid, rotation bigint
) language sql stable parallel safe as $$
  select stored.monitor, stored.verdict,
         case when latest.round is null then stored.state
              else (stored.state - 'pace') || jsonb_strip_nulls(jsonb_build_object('pace', latest.pace)) end,
         coalesce(latest.at, stored.last_round_at),
         coalesce(latest.at, stored.traced_at),
         coalesce(uuid7_time(latest.round) + latest.hold_ms * interval '1 millisecond', stored.stands_until),
         coalesce(latest.round, stored.steady_round),
         coalesce(latest.rotation, stored.rotation)
    from monitor_state stored
    left join lateral (
      select rounds[place] as round, timestamptz 'epoch' + closed_ms[place] * interval '1 millisecond' as at, hold_ms,
             rotations[place] as rotation, paces -> (place - 1) as pace
        from sign_of_life, lateral (select array_position(slots, stored.cohort_slot) as place) as found
       -- With "= any (slots)", the planner would expect few rows, and sort them all.
       where stored.steady_round = stored.cohort_round and cohort = stored.cohort and place is not null
       order by number desc limit 1) as latest on latest.round > stored.steady_round
   where stored.monitor = monitor_id offset 0
$$;
