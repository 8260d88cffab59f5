-- Returns the batches that were neither stored nor in `log_entry`. One that may be archived must be looked for in its tile.
create or replace function insert_batches(
  batch_digests bytea[], batch_agents text[], batch_seqs bigint[], batch_envelopes text[], batch_leaf_hashes bytea[],
  archive_buckets smallint[], archive_marks integer[]
) returns table (inserted bytea, may_be_archived boolean) language plpgsql
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
begin
  return query
    insert into batch (digest, agent, seq, envelope, leaf_hashes)
    select * from unnest(batch_digests, batch_agents, batch_seqs, batch_envelopes, batch_leaf_hashes) as incoming (digest)
     where (select idx from log_entry e where e.digest = incoming.digest) is null
    on conflict (digest) do nothing
    returning digest,
      -- A batch is logged after the checkpoint that it names, so new ones need no search. A tile has 256 leaves.
      coalesce((select size from checkpoint where note_digest = seen), 0) < (select tiles * 256 from log_archive)
      and exists (select from log_archive_index
                   where bucket = archive_buckets[array_position(batch_digests, digest)]
                     and archive_marks[array_position(batch_digests, digest)] = any (marks));
end $$;
