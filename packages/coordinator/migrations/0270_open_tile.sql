-- The log's open tile of level 0 needs no row. `log_tile` stays a table, which earlier releases write and back up.
create or replace function hash_leaves(tile bigint) returns bytea language plpgsql stable
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
begin
  return (select string_agg(sha256('\x00'::bytea || body), '' order by idx) from log_entry
           where idx >= tile * 256 and idx < (tile + 1) * 256);
end $$;

create or replace function complete_tile() returns trigger language plpgsql as $$
begin
  if not exists (select from log_tile where level = 0 and idx = new.idx) then
    new.hashes := coalesce(hash_leaves(new.idx), new.hashes);
  end if;
  return new;
end $$;

create or replace function store_open_tile() returns trigger language plpgsql as $$
declare
  tile bigint;
begin
  select size / 256 into tile from log_state for update;
  insert into log_tile (level, idx, hashes)
  select 0, tile, hashes from hash_leaves(tile) as hashes where hashes is not null
  on conflict do nothing;
  return null;
end $$;

-- Deferred, so that the log is locked after the shards, as in a commit of rounds.
create constraint trigger store_open_tile after insert on coordinator deferrable initially deferred
  for each row when (new.version < 9) execute function store_open_tile();

create trigger complete_tile before insert on log_tile
  for each row when (new.level = 0 and octet_length(new.hashes) < 8192) execute function complete_tile();
