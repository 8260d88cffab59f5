create or replace function take_outbox_turn() returns trigger language plpgsql as $$
begin
  insert into outbox_turn
    select distinct new.channel, key, new.number from unnest(new.keys) as key;
  return null;
end $$;
