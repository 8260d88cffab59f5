-- Earlier releases read neither log tiles with binary hashes (store/blocks/log-tile.ts) nor days without arrays.
alter table coordinator add column reads_binary boolean not null default false;

-- A day's `histogram` says all that `buckets` and `counts` do, in a fifth of the space. They are null where only it is kept.
alter table rollup_day alter buckets drop not null, alter counts drop not null;

-- The format of migration 0058. Null for a day without latencies.
create function histogram_bytes(buckets smallint[], counts integer[]) returns bytea language sql immutable as $$
  select int2send(buckets[1]) || string_agg(
           case when n < 255 then substr(int4send(n), 4) else '\xff' || int4send(n) end, '' order by bucket)
    from generate_series(buckets[1]::int, buckets[cardinality(buckets)]::int) as bucket,
         coalesce(counts[array_position(buckets, bucket::smallint)], 0) as n $$;

create or replace function pack_histogram() returns trigger language plpgsql as $$
begin
  if new.buckets is not null then
    new.histogram := histogram_bytes(new.buckets, new.counts);
  end if;
  return new;
end $$;
