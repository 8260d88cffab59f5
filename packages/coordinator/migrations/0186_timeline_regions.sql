-- The regions whose confirmed state differs from the span's, such as {"eu-west": "down"}. Null if none does.
-- A span also begins where only this changes. See src/core/rounds/timeline-regions.ts.
alter table timeline add column regions jsonb;
create index timeline_regions on timeline (monitor, at_ms) where regions is not null;
