-- The monitors whose server has refused checks, or gets fewer requests than they need. The coordinator that owns a monitor writes its row.
create table limited_monitor (
  monitor text primary key,
  -- Its host and port, and the address and port that they lead to.
  name text not null,
  server text not null,
  -- Of one check; null until one has passed.
  requests integer,
  -- What the server's refusals have shown; null if only the ceiling slows it.
  learned jsonb,
  -- Requests a second that the monitor needs, and that the whole server gets: null for any number.
  need double precision not null,
  per_second double precision,
  longest_wait_ms double precision not null
);
