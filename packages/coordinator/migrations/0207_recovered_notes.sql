-- Cosigned checkpoints that the database lost in a failover, and that a coordinator gave back.
-- Votes name them by digest. The log may have another checkpoint of the same size by now.
create table recovered_note (
  digest  bytea primary key check (octet_length(digest) = 32),
  note    text not null
);
