-- What a router did in memory while the database could not be written. The next turn of the router takes it up; an
-- outage waits here for its incident. Earlier releases ignore this table, and page again.
create table carried_alert (
  id         bigint generated always as identity primary key,
  key        text not null,
  -- Set for an outage that had no incident.
  monitor    text,
  -- Null once it is taken up.
  carried    jsonb,
  -- The incident that continues the outage, which the links of its pages acknowledge.
  incident   uuid,
  opened_at  timestamptz not null,
  stored_at  timestamptz not null default now()
);
create index carried_alert_waiting on carried_alert (id) where carried is not null;
create index carried_alert_by_monitor on carried_alert (monitor);
