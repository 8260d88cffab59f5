-- Problems that are not outages; see src/warnings/. Shown and notified, never signed.
create table warning (
  id           uuid primary key,
  kind         text not null,
  -- What it is about: a monitor's id, or something that monitors can share, such as a certificate.
  subject      text not null,
  is_shared    boolean not null,
  -- Its name in the alert router.
  alert_key    text not null,
  severity     text not null,
  -- A higher stage is notified again.
  stage        integer not null,
  summary      text not null,
  reason       text not null,
  advice       text,
  regions      text[] not null,
  opened_at    timestamptz not null,
  resolved_at  timestamptz,
  resolution   text,
  acknowledged jsonb
);
create unique index warning_open on warning (kind, subject) where resolved_at is null;
create index warning_by_end on warning (resolved_at);

-- A warning is open for as long as one monitor sees it.
create table warning_monitor (
  warning   uuid not null references warning on delete cascade,
  monitor   text not null,
  is_seen   boolean not null,
  -- The revision of the monitor that was last found to want this kind of warning; -1: deleted.
  revision  integer not null default 0,
  primary key (warning, monitor)
);
create index warning_monitor_by_monitor on warning_monitor (monitor);
create index warning_monitor_seen on warning_monitor (warning) where is_seen;

-- What a kind must remember of a monitor across restarts, such as the site on which it usually ends.
create table warning_memory (
  monitor       text not null,
  kind          text not null,
  check_digest  text not null,
  memory        jsonb not null,
  primary key (monitor, kind)
);
