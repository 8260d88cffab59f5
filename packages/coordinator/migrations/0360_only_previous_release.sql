-- These triggers completed the writes of coordinators before 0.11.0, which can no longer run on this database.
drop trigger store_open_tile on coordinator;
drop trigger outbox_error_without_code on outbox;
drop trigger outbox_without_keys on outbox;
drop trigger monitor_revised on monitor;
drop trigger slo_reselected on slo;
drop trigger window_reselected on maintenance_window;
drop trigger page_reselected on status_page;
drop function if exists store_open_tile, needs_open_tile, set_outbox_error_code, set_outbox_keys, outbox_keys,
  forget_teams, forget_claim;

-- A test message, which is stored once it is sent, has no keys.
alter table outbox alter column keys set default '{}';

-- Only 0.11.0 still writes it.
alter table sla alter column saved_until drop not null;
