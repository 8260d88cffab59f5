-- Returns the shards that are still held under these epochs, and locks them.
create or replace function lock_owned_shards(coordinator_id text, shard_ids smallint[], shard_epochs bigint[])
  returns setof smallint language plpgsql set plan_cache_mode = force_generic_plan as $$
begin
  return query
    select id from shard
     where owner = coordinator_id and epoch = shard_epochs[array_position(shard_ids, id)]
     order by id for key share;
end $$;
