-- What registries say of the domains that monitors use; see src/alerting/domain-expiry/.
create table domain_registration (
  domain      text primary key,
  state       text not null default 'pending',
  expires_at  timestamptz,
  holds       text[] not null default '{}',
  checked_at  timestamptz,
  -- Why the latest lookup failed.
  error       text,
  -- Null: at once.
  due_at      timestamptz
);
