-- The log of records and reports that were exported for Sigstore's verifiers.
create table sigstore_entry (
  idx        integer primary key,
  digest     bytea not null unique,
  leaf_hash  bytea not null,
  bundle     text not null
);
