-- Other tools that send alerts; see src/alerting/sources/.
create table source (
  id          text primary key,
  definition  jsonb not null,
  owner       text,
  -- The public start of its key. The rest is derived from the server's secret key.
  key_id      text not null unique,
  -- When `expectWithin` last changed.
  expected_since  timestamptz not null,
  fired_at    timestamptz,
  problem     jsonb
);

-- Their alerts are warnings that no monitor sees.
alter table warning add column inbound jsonb;
create index warning_of_source on warning ((inbound ->> 'source'))
  where resolved_at is null and inbound is not null;

-- They wait behind everything else, in the router and in the outbox.
create index alert_event_by_priority on alert_event ((facts ? 'source'), id) where routed_at is null;
alter table outbox add column is_inbound boolean not null default false;
create index outbox_by_priority on outbox (channel, is_inbound, next_attempt_at, number)
  where delivered_at is null and given_up_at is null;
