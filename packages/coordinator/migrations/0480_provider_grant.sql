-- A refresh token, with which a coordinator asks the identity provider whether a person may still sign in.
create table provider_grant (
  token_id bigint primary key references token (id) on delete cascade,
  sealed_token text not null,
  asked_at timestamptz not null,
  -- Null from a question until its answer is stored, because the provider may have replaced the token by then.
  confirmed_at timestamptz
);

-- When the identity provider refused them. They get no alerts until they sign in again.
alter table account add column refused_at timestamptz;
