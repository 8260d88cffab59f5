-- For a coordinator before 0.9.0 that registers: see `needs_open_tile`.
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
