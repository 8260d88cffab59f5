-- The time in a UUIDv7.
create or replace function uuid7_time(id uuid) returns timestamptz
  language sql immutable strict parallel safe
  return to_timestamp(
    ('x' || left(replace(id::text, '-', ''), 12))::bit(48)::bigint / 1000.0::double precision);
