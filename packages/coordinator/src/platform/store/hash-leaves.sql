-- A tile of level 0, computed from its entries. They keep their bodies at least until the tile is full. Null if it has none.
create or replace function hash_leaves(tile bigint) returns bytea language plpgsql stable
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
begin
  return (select string_agg(sha256('\x00'::bytea || body), '' order by idx) from log_entry
           where idx >= tile * 256 and idx < (tile + 1) * 256);
end $$;
