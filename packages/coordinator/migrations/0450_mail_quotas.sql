-- An hourly quota needs rows by the minute. The column `hour` holds that minute, and keeps its name while 0.11.0 reads it.
-- `others` are the recipients of mail that is not an alert.
alter table mail_usage add column others integer not null default 0;

-- What a login had sent in a period when its server refused more. It holds while the channels state the same limit.
create table mail_limit (
  login text not null,
  period text not null check (period in ('minute', 'hour', 'day')),
  recipients integer not null,
  stated integer,
  refused_at timestamptz not null,
  primary key (login, period)
);

-- The mails of a line of the queue that were refused since its last one was accepted.
create table mail_refusal (
  line text primary key,
  page text references status_page on delete cascade,
  recipients integer not null,
  since timestamptz not null,
  refused_at timestamptz not null,
  error text not null
);
