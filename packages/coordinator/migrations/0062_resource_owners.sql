-- The owner that applied it as code. Existing rows have none, so no prune deletes them.
alter table channel add column owner text;
alter table status_page add column owner text;
