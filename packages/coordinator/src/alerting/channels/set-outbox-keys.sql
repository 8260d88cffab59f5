create or replace function set_outbox_keys() returns trigger language plpgsql as $$
begin
  new.keys := outbox_keys(new.payload);
  return new;
end $$;
