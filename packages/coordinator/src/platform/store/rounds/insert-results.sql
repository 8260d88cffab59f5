create or replace function insert_results(
  rounds uuid[], agents text[], attempts smallint[], are_final boolean[], monitor_ids text[], regions text[],
  outcomes text[], failures text[], durations_ms bigint[], totals_us bigint[], are_counted boolean[], batches text[],
  batch_indexes smallint[], leaves text[]
) returns void language plpgsql set plan_cache_mode = force_generic_plan as $$
begin
  with stored as (
    insert into result (round, agent, attempt, final, monitor, region, outcome, failure,
                        duration_ms, total_us, counted, batch, batch_index, leaf)
    select distinct on (round, agent, attempt)
           round, agent, attempt, final, monitor, region, outcome, failure,
           duration_ms, total_us, counted, decode(batch, 'hex'), batch_index, leaf
      from unnest(rounds, agents, attempts, are_final, monitor_ids, regions, outcomes, failures,
                  durations_ms, totals_us, are_counted, batches, batch_indexes, leaves) with ordinality
        as incoming (round, agent, attempt, final, monitor, region, outcome, failure,
                     duration_ms, total_us, counted, batch, batch_index, leaf, place)
     order by round, agent, attempt, counted desc, place
    on conflict (round, agent, attempt) do update
      set final = excluded.final, monitor = excluded.monitor, region = excluded.region,
          outcome = excluded.outcome, failure = excluded.failure,
          duration_ms = excluded.duration_ms, total_us = excluded.total_us, counted = true,
          batch = excluded.batch, batch_index = excluded.batch_index, leaf = excluded.leaf,
          received_at = excluded.received_at
      where excluded.counted and not result.counted
    returning round, monitor)
  insert into rollup_dirty (minute, monitors)
  select date_bin('1 minute', uuid7_time(round), 'epoch'), array_agg(distinct monitor) from stored group by 1;
end $$;
