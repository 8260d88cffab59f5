-- An index that reads `state` makes every round a new entry in every index. The verdict seldom changes, so
-- with room in its page a row is updated in place (HOT).
drop index monitor_state_unknown;
create index monitor_state_unknown on monitor_state (monitor) where verdict = 'unknown';
alter table monitor_state set (fillfactor = 70);

-- What is looked for every few seconds reads only the monitors that it concerns.
create index monitor_revision_with_traffic on monitor_revision (monitor) where definition ? 'traffic';
create index monitor_revision_with_slo on monitor_revision (monitor)
  where definition -> 'slo' <> 'null';
