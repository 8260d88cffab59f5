-- See src/fleet/clocks/anchors-table.ts. It does not wait for the disk.
create or replace function store_clock_anchor(
  coordinator_name text, new_boot text, new_uptime_ms bigint, new_at_ms bigint, new_step_ms bigint,
  new_unconfirmed_ms bigint, new_held_ms bigint,
  out "databaseMs" float8, out steps json
) language plpgsql as $$
begin
  set local synchronous_commit = off;
  insert into clock_anchor (coordinator, boot, uptime_ms, at_ms, step_ms, unconfirmed_ms, held_ms)
  values (coordinator_name, new_boot, new_uptime_ms, new_at_ms, new_step_ms, new_unconfirmed_ms, new_held_ms)
  on conflict (coordinator) do update
    set number = excluded.number, boot = excluded.boot, uptime_ms = excluded.uptime_ms, at_ms = excluded.at_ms,
        step_ms = excluded.step_ms, unconfirmed_ms = excluded.unconfirmed_ms, held_ms = excluded.held_ms;
  select date_part('epoch', clock_timestamp()) * 1000, json_object_agg(other.coordinator, other.step_ms)
    into "databaseMs", steps
    from clock_anchor other
   where other.coordinator <> coordinator_name
     and other.coordinator = any (array(select name from coordinator where expires_at > clock_timestamp()));
end $$;
