-- A day's `buckets` and `counts` again, as bytes. Printing the arrays is most of the cost of reading 90 days.
-- Two bytes name the first bucket. The count of each bucket from there on takes one byte, or 255 and four more.
-- Null in older rows and in those without latencies: readers then use the arrays.
alter table rollup_day add column histogram bytea;

create function pack_histogram() returns trigger language plpgsql as $$
begin
  new.histogram := int2send(new.buckets[1]) || (
    select string_agg(case when n < 255 then substr(int4send(n), 4) else '\xff' || int4send(n) end,
                      '' order by bucket)
      from generate_series(new.buckets[1]::int, new.buckets[cardinality(new.buckets)]::int) as bucket,
           coalesce(new.counts[array_position(new.buckets, bucket::smallint)], 0) as n);
  return new;
end $$;

-- A trigger, so that it also holds for rows that the previous release rewrites during an upgrade.
create trigger pack_histogram before insert or update of buckets, counts on rollup_day
  for each row execute function pack_histogram();
