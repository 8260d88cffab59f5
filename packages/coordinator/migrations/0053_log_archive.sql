-- Tiles of the log whose batches have expired are archived: only `log_leaves.bodies` stays, without rows in
-- `log_entry` for those batches and without the tile's hashes (store/blocks/log-archive-table.ts).
create table log_archive (
  only_row  boolean primary key default true check (only_row),
  -- The first so many tiles are archived.
  tiles     bigint not null
);
insert into log_archive (tiles) values (0);

-- A hash index from digests to archived tiles, at six bytes a leaf. Each segment of tiles has separate rows,
-- so rows stay small and only the newest are ever updated.
create table log_archive_index (
  segment  integer not null,
  bucket   smallint not null,
  marks    integer[] not null,
  -- The tile of each mark, counted from the start of the segment.
  tiles    smallint[] not null,
  primary key (bucket, segment)
) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000);

-- Earlier releases leave this false, and nothing is archived while one of them runs.
alter table coordinator add column reads_archive boolean not null default false;
