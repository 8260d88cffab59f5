-- Whether an SLA has results kept long enough to audit its months. It is apart from the definition, which the previous
-- release reads. That release goes on deleting results as TM_RETENTION_RAW_DAYS says.
alter table sla add column keeps_results boolean not null default false;
