-- A report's time zone, and the status page whose name, logo and colour it has. They are kept apart from an SLA's
-- definition, which the previous release reads. That release goes on with months in UTC.
alter table sla add column presentation jsonb not null default '{}';
alter table report_link add column presentation jsonb not null default '{}';
