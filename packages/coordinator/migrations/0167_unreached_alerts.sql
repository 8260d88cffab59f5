-- How many alerts of a monitor or an SLO have reached nobody. A row goes when its gap closes.
create table unreached_alert (
  -- `monitors/ID` or `slos/ID`.
  subject  text primary key,
  count    integer not null
);
