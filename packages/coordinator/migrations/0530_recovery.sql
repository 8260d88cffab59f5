-- The recovery file that somebody has shown to have. It counts while it matches the backup key and a root key.
create table recovery_file (
  only_row           boolean primary key default true check (only_row),
  backup_key_digest  text not null,
  root_key_id        text not null,
  confirmed_at       timestamptz not null
);

-- The dead man's switch that was set through the API. TM_DEADMAN_URL takes precedence.
create table dead_man_switch (
  only_row    boolean primary key default true check (only_row),
  sealed_url  text not null
);

create trigger count_change after insert or update or delete on dead_man_switch for each row execute function count_change();
create trigger count_truncation after truncate on dead_man_switch for each statement execute function count_change();
