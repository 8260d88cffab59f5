-- A trigger, because a coordinator of 0.7.0 ends the alert without knowing of its warning.
create or replace function resolve_burn_warning() returns trigger language plpgsql as $$
begin
  update warning
     set resolved_at = greatest(opened_at, (new.message ->> 'at')::timestamptz), resolution = new.message ->> 'summary'
   where kind = 'burn' and subject = new.key and resolved_at is null;
  return null;
end $$;
