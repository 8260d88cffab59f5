-- The incidents of one fault. An incident without a row is alone.
create table incident_group_member (
  incident  uuid primary key references incident (id) on delete cascade,
  -- Mostly the id of the first member, but that may have been split off, or have had no incident yet.
  group_id  uuid not null,
  reason    text not null,
  place     text,
  joined_at timestamptz not null default now()
);
create index incident_group_member_by_group on incident_group_member (group_id);
