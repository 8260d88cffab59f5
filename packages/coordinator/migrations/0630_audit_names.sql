-- What the actor and the subject were called when the entry was written. Null in entries of earlier releases.
alter table audit add column names jsonb;

-- Those entries know their actor only by name.
create index token_by_name on token (name);
