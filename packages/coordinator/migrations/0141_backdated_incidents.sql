-- When an incident was declared, if that was for an earlier time.
alter table declared_incident add column backdated_at timestamptz;
