-- now(), unless it is more than ten seconds from the coordinator's time.
create or replace function network_time(seconds float8) returns timestamptz
  language sql stable parallel safe
  return case when abs(date_part('epoch', now()) - seconds) > 10 then to_timestamp(seconds)
              else now() end;
