-- Bucket i holds latencies in (gamma^(i-1), gamma^i] microseconds: packages/alerting/src/histogram.ts.
create or replace function latency_bucket(total_us bigint) returns smallint
  language sql immutable strict parallel safe
  return least(ceil(ln(greatest(total_us, 1)::double precision)
                    / ln(1.02::double precision / 0.98::double precision)), 1000)::smallint;
