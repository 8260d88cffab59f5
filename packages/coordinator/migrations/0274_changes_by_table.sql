-- Changes are counted for each table, so that one wakes only its readers. A row without a name, as the previous release's
-- function writes it, stands for every table. That release reads only the sum of all rows.
alter table change_counter add column table_name text;

drop trigger wake_jobs on change_counter;
create trigger wake_jobs after insert or update on change_counter for each row execute function wake_jobs();
