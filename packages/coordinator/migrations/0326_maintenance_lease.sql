-- The window is ended at this time, unless its lease is renewed. Null: it has no lease.
alter table maintenance_window add column lease_until timestamptz;
