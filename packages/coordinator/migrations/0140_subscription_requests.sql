-- The addresses that each client entered within a day, until they are confirmed. Those that are
-- subscribed already count too, so that the limit does not reveal them.
create table subscription_request (
  page     text not null references status_page (id) on delete cascade,
  client   text not null,
  -- A digest.
  address  text not null,
  asked_at timestamptz not null default now(),
  primary key (page, client, address)
);
