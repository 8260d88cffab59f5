-- What every coordinator writes every two seconds. As statements, these took longer to parse and plan than to run.
-- Their tables have a few rows, so the plans that a function keeps stay right.

-- See src/platform/leases/renewal-table.ts. It registers what this release can read, and this release still calls it
-- during the next upgrade. So a release that reads more needs a function of another name.
create function renew_leases(
  coordinator_id text, coordinator_name text, broker_state text, ttl_seconds float8, live_seconds float8,
  is_flushed boolean,
  out owned json, out leases json, out live json, out "isBesideOlder" boolean, out "nowMs" float8
) language plpgsql as $$
begin
  if not is_flushed then set local synchronous_commit = off; end if;
  with registered as (
    insert into coordinator (id, name, broker, reads_archive, shares_history, reads_binary, reads_journal, reads_sheets,
                             reads_sealed_addresses, streams_journal, reads_signs_of_life, expires_at)
    values (coordinator_id, coordinator_name, broker_state, true, true, true, true, true, true, true, true,
            clock_timestamp() + make_interval(secs => ttl_seconds))
    on conflict (id) do update set broker = excluded.broker, expires_at = excluded.expires_at
    returning id, broker),
  renewed as (
    update shard set expires_at = clock_timestamp() + make_interval(secs => ttl_seconds)
     where owner = (select id from registered) returning id, owner, epoch, expires_at)
  select (select coalesce(json_agg(array[id, epoch]), '[]') from renewed),
         (select coalesce(json_agg(json_build_object(
                   'shard', id, 'owner', owner, 'epoch', epoch,
                   'expiresAtMs', date_part('epoch', expires_at) * 1000) order by id), '[]')
            from (select * from renewed
                   union all
                  select id, owner, epoch, expires_at from shard
                   where id <> all (array(select id from renewed))) as lease),
         (select json_agg(one order by id)
            from (select * from registered
                   union all
                  select id, broker from coordinator
                   where id <> coordinator_id
                     and expires_at > clock_timestamp() + make_interval(secs => ttl_seconds - live_seconds)) as one),
         exists (select from coordinator
                  where not streams_journal and expires_at > clock_timestamp() - interval '1 minute'),
         date_part('epoch', clock_timestamp()) * 1000
    into owned, leases, live, "isBesideOlder", "nowMs";
end $$;

-- See src/fleet/clocks/anchors-table.ts. It does not wait for the disk.
create function store_clock_anchor(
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
