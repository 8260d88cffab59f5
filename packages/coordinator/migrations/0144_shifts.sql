-- The events of its calendar that could not be read, in words.
alter table rotation add column skipped text[] not null default '{}';

-- The rotations whose present shift the person was notified of. Null unless they ask for that.
alter table account add column announced_rotations text[];
