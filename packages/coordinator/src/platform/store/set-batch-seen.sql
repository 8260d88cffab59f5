-- Notes which checkpoint a batch names, because a bundle must hold it.
create or replace function set_batch_seen() returns trigger language plpgsql as $$
begin
  new.seen := decode(convert_from(decode(new.envelope::json ->> 'payload', 'base64'), 'UTF8')::json
                       #>> '{seen,note}', 'hex');
  return new;
end $$;
