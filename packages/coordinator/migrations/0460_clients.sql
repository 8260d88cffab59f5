-- A client is a row. A coordinator works out the clients of what earlier releases wrote at its start, because that takes
-- the matching of selectors. `is_assigned` marks the rows that need no such work.

-- One that is not declared was worked out from a page, an SLA or a channel, and ends when nothing belongs to it.
-- The row of an ended client stays for its reports, and gets a new id when another client wants its own.
create table client (
  id text primary key,
  name text not null,
  selector jsonb,
  owner text,
  is_declared boolean not null,
  created_at timestamptz not null default now(),
  removed_at timestamptz
);
create trigger count_change after insert or update or delete on client for each row execute function count_change();
create trigger count_truncation after truncate on client for each statement execute function count_change();

-- These are columns, because the previous release must be able to read and write the definitions.
alter table monitor add column client text references client on update cascade;
create index monitor_by_client on monitor (client) where client is not null;
alter table status_page add column client text references client on update cascade, add column is_assigned boolean;
alter table sla add column client text references client on update cascade, add column is_assigned boolean;
alter table limited_channel add column client text references client on update cascade, add column is_assigned boolean;
alter table tenure add column client text references client on update cascade, add column is_assigned boolean;
create index tenure_by_client on tenure (client) where client is not null;
create index tenure_unassigned on tenure (monitor) where is_assigned is null;

-- The tenures that a deleted SLA covered, as `MONITOR/REVISION`.
alter table ended_sla add column tenures text[];
