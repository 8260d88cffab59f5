-- The lowest UUIDv7 of this millisecond.
create or replace function uuid7_floor(at timestamptz) returns uuid
  language sql immutable strict parallel safe
  return (lpad(to_hex((extract(epoch from at at time zone 'UTC') * 1000)::bigint), 12, '0')
          || repeat('0', 20))::uuid;
