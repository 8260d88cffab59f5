-- The one condition of `check-columns.ts` that a trigger needs too. The planner inlines it, and so finds its index.
create or replace function is_composite(definition jsonb) returns boolean language sql immutable parallel safe as $$
  select definition #>> '{check,heartbeat,periodMs}' = '0'
$$;
