-- The pace, the daily budget and the pauses of mail logins, which all coordinators share.
create table mail_login (
  login text primary key,
  next_at timestamptz not null
);

create table mail_usage (
  login text not null,
  hour timestamptz not null,
  recipients integer not null,
  primary key (login, hour)
);

-- It holds only while the channel has the settings that failed.
create table mail_pause (
  channel text primary key,
  settings text not null,
  since timestamptz not null,
  retry_at timestamptz not null,
  failures integer not null,
  error text not null
);

-- A page had no news between the two times, so a subscriber's cursor between them counts as the later one.
create table status_page_mailing (
  page text primary key references status_page on delete cascade,
  quiet_from timestamptz,
  quiet_until timestamptz,
  waiting integer not null default 0
);

create index status_page_subscriber_in_line on status_page_subscriber (page, kind, sent_until, id)
  where confirmed_at is not null and suspended_at is null;
create index status_page_subscriber_to_ask on status_page_subscriber (page, is_invitation_due, failures, id)
  where confirmed_at is null and (is_invitation_due or retry_at is not null);
