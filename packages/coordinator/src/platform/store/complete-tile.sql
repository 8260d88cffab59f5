-- `append_to_log` inserts only the hashes that it appends. A tile's first row also needs those that were not stored.
create or replace function complete_tile() returns trigger language plpgsql as $$
begin
  if not exists (select from log_tile where level = 0 and idx = new.idx) then
    new.hashes := coalesce(hash_leaves(new.idx), new.hashes);
  end if;
  return new;
end $$;
