-- Incidents of which people may have been notified otherwise than the database says, as after a failover that lost
-- commits. The next checks settle them: see src/notifying/repair/repair.ts. The incident itself may be lost.
create table doubted_incident (
  incident uuid primary key,
  monitor text not null,
  since_ms bigint not null,
  -- People may believe that it is over.
  needs_page boolean not null
);

-- Each channel's last message about such an incident, where the router does not know of it.
create table doubted_page (
  incident uuid not null references doubted_incident on delete cascade,
  channel text not null,
  sent_at_ms bigint not null,
  is_recovery boolean not null,
  primary key (incident, channel)
);

-- The recovery of a lost incident must be sent too, and must not stop the router.
alter table outbox drop constraint if exists outbox_incident_fkey;
