-- The named escalations that a monitors file has applied. A file removes only these, and leaves those of Terraform and the console.
alter table routing add column filed_escalations text[] not null default '{}';
