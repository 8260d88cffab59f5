-- The time of each coordinator, written every few seconds. A start continues from it.
create table clock_anchor (
  coordinator     text primary key,
  -- Orders the rows, which their times cannot.
  number          bigserial,
  boot            text,
  uptime_ms       bigint not null,
  at_ms           bigint not null,
  -- How far its system clock is ahead of at_ms.
  step_ms         bigint not null,
  -- The part of at_ms that was skipped and is not confirmed, and how long agents have agreed since.
  unconfirmed_ms  bigint not null,
  held_ms         bigint not null
);

-- now(), unless it is more than ten seconds from the coordinator's time: store/network-time.ts.
create function network_time(seconds float8) returns timestamptz
  language sql stable parallel safe
  return case when abs(date_part('epoch', now()) - seconds) > 10 then to_timestamp(seconds)
              else now() end;
