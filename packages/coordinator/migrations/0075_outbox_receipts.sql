-- Messages that a service has accepted, and whose arrival it has yet to report.
create table outbox_receipt (
  message    uuid not null references outbox (id) on delete cascade,
  recipient  text not null,
  reference  text not null,
  created_at timestamptz not null default now(),
  check_at   timestamptz not null default now() + interval '2 seconds',
  primary key (message, recipient)
);
