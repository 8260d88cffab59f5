-- NKeys of revoked and replaced agents. The broker is asked to refuse each until all its credentials have expired.
create table revoked_broker_key (
  nkey   text primary key,
  until  timestamptz not null
);
