-- Appends leaves to the Merkle tree of RFC 9162, and returns the index of the first. The log stays locked.
-- A batch's entry copies its agent from the batch, which must be stored first.
create or replace function append_to_log(leaf_kinds text[], leaf_digests bytea[], leaf_bodies bytea[])
  returns bigint language plpgsql set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
declare
  first_index bigint;
  heads bytea[];
  head bytea;
  height integer;
  place bigint;
  new_levels smallint[] := '{}';
  new_places bigint[] := '{}';
  new_hashes bytea[] := '{}';
begin
  select size, frontier into first_index, heads from log_state for update;
  for i in 1 .. cardinality(leaf_bodies) loop
    head := sha256('\x00'::bytea || leaf_bodies[i]);
    height := 0;
    place := first_index + i - 1;
    loop
      -- Tiles hold every eighth level of the tree.
      if height % 8 = 0 then
        new_levels := array_append(new_levels, (height / 8)::smallint);
        new_places := array_append(new_places, place);
        new_hashes := array_append(new_hashes, head);
      end if;
      exit when place % 2 = 0;
      -- A right child completes its parent.
      head := sha256('\x01'::bytea || heads[cardinality(heads)] || head);
      heads := trim_array(heads, 1);
      height := height + 1;
      place := place / 2;
    end loop;
    heads := array_append(heads, head);
  end loop;

  insert into log_entry (idx, kind, digest, body, agent)
  select first_index + n - 1, kind, digest, body, (select agent from batch b where b.digest = leaf.digest)
    from unnest(leaf_kinds, leaf_digests, leaf_bodies) with ordinality as leaf (kind, digest, body, n);
  -- An append writes the whole row again, 4 kB on average. So a tile of level 0 gets its row when it is full, with the
  -- earlier hashes from `complete_tile`. A row that exists is never left behind.
  insert into log_tile (level, idx, hashes)
  select level, tile, string_agg(hash, '' order by at)
    from unnest(new_levels, new_places, new_hashes) as node (level, at, hash), lateral (select at / 256) as its (tile)
   group by level, tile
  having level > 0 or max(at) % 256 = 255
      or (select true from log_tile t where t.level = 0 and t.idx = tile)
  on conflict (level, idx) do update set hashes = log_tile.hashes || excluded.hashes;
  update log_state set size = first_index + cardinality(leaf_bodies), frontier = heads;
  return first_index;
end $$;
