-- Earlier releases do not read log tiles with binary hashes (store/blocks/log-tile.ts).
alter table coordinator add column reads_binary boolean not null default false;
