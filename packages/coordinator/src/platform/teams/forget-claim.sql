create or replace function forget_claim() returns trigger language plpgsql as $$
begin
  new.claim := null;
  return new;
end $$;
