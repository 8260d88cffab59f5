create or replace function pack_histogram() returns trigger language plpgsql as $$
begin
  new.histogram := int2send(new.buckets[1]) || (
    select string_agg(case when n < 255 then substr(int4send(n), 4) else '\xff' || int4send(n) end,
                      '' order by bucket)
      from generate_series(new.buckets[1]::int, new.buckets[cardinality(new.buckets)]::int) as bucket,
           coalesce(new.counts[array_position(new.buckets, bucket::smallint)], 0) as n);
  return new;
end $$;
