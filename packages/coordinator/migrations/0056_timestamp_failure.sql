-- Time-stamping authorities whose last request failed.
create table timestamp_failure (
  authority  text primary key,
  attempts   integer not null default 1,
  error      text not null
);
