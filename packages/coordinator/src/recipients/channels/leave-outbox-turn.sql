create or replace function leave_outbox_turn() returns trigger language plpgsql as $$
begin
  delete from outbox_turn
   where channel = old.channel and key = any(old.keys) and number = old.number;
  return null;
end $$;
