-- False if the turn was already committed.
create or replace function note_turn(coordinator_id text, turn_number bigint) returns boolean language plpgsql as $$
begin
  insert into turn as before (coordinator, last) values (coordinator_id, turn_number)
  on conflict (coordinator) do update set last = excluded.last where before.last < excluded.last;
  return found;
end $$;
