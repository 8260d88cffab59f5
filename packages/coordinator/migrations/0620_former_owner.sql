-- A deleted monitor has no owner, so that any file can take its id. Restoring it gives it this one again.
alter table monitor add column former_owner text;
