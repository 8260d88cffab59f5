create or replace function upsert_states(
  monitors text[], shards smallint[], states text[], verdicts text[], last_rounds timestamptz[], expiries timestamptz[],
  steady_rounds uuid[], rotations bigint[]
) returns void language plpgsql set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
begin
  insert into monitor_state (monitor, state, verdict, last_round_at, traced_at, stands_until, steady_round, rotation)
  select monitor, state::jsonb, verdict, at, at, stands_until, round, rotation
    from unnest(monitors, shards, states, verdicts, last_rounds, expiries, steady_rounds, rotations)
      as decided (monitor, shard, state, verdict, at, stands_until, round, rotation)
   -- As a join, this reads all monitors in every turn.
   where decided.shard = (select shard from monitor where id = decided.monitor)
  on conflict (monitor) do update
    set state = excluded.state, verdict = excluded.verdict, last_round_at = excluded.last_round_at,
        traced_at = excluded.traced_at, stands_until = excluded.stands_until,
        steady_round = excluded.steady_round, rotation = excluded.rotation;
end $$;
