-- A rollup's `total_us` and histogram have the least times. `longest` has the longest, and is null where they are the same:
-- the number of answers of a busy agent, the total in microseconds, the buckets and their counts, with spaces between.
alter table rollup_hour add column longest text;
alter table rollup_block add column longest text[];

-- The previous release unites `*` of these tables, and needs `histogram` last. That only copies `buckets` and `counts`,
-- which readers use where it is null.
alter table rollup_minute add column longest text;
alter table rollup_day drop column histogram, add column longest text, add column histogram bytea;
