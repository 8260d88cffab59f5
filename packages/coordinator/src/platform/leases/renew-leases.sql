-- "isBesideOlder" and the default are unused. They stay, because 0.11.0 installs its own body after a rollback, which
-- `create or replace` allows only with the same parameters.
create or replace function renew_leases(
  coordinator_id text, coordinator_name text, broker_state text, ttl_seconds float8, live_seconds float8,
  is_flushed boolean, coordinator_version smallint default 7,
  out owned json, out leases json, out live json, out "isBesideOlder" boolean, out "nowMs" float8
) language plpgsql as $$
begin
  if not is_flushed then set local synchronous_commit = off; end if;
  with registered as (
    insert into coordinator (id, name, broker, version, expires_at)
    values (coordinator_id, coordinator_name, broker_state, coordinator_version,
            clock_timestamp() + make_interval(secs => ttl_seconds))
    on conflict (id) do update set broker = excluded.broker, expires_at = excluded.expires_at
    returning id, broker, broker_server as server, hears_quorum as "hearsQuorum"),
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
                  select id, broker, broker_server, hears_quorum from coordinator
                   where id <> coordinator_id
                     and expires_at > clock_timestamp() + make_interval(secs => ttl_seconds - live_seconds)) as one),
         false,
         date_part('epoch', clock_timestamp()) * 1000
    into owned, leases, live, "isBesideOlder", "nowMs";
end $$;
