-- The place in `people` from which turns are counted, so that adding or removing a person keeps the present turn.
alter table rotation add column turn_offset integer not null default 0;
