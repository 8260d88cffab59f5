-- Whether a person, an API token or the system made an audit entry. Empty if none did, as for a shared phone, or if it is unknown.
-- `used` is the token of the request. `written_at` is given only for an entry of an earlier release, which kept just a name.
create or replace function name_audit_actor(actor text, used uuid, written_at timestamptz) returns jsonb
language plpgsql stable as $$
declare
  person text;
  tokens uuid[];
begin
  select max(account.name), array_agg(token.uid) filter (where account.id is null and token.created_by <> 'oidc')
    into person, tokens
    from token left join account on account.token_id = token.id
   where token.uid = used
      or used is null and token.name = actor
         and case when written_at is null then account.id is not null and token.revoked_at is null
                  else written_at between token.created_at and coalesce(token.revoked_at, 'infinity') end;
  return case
    when person is not null and tokens is null then jsonb_build_object('actorKind', 'person', 'actorName', person)
    when person is not null then '{}'
    when tokens is not null and (used is not null or actor <> 'system') then
      jsonb_strip_nulls(jsonb_build_object('actorKind', 'token', 'actorToken', case when cardinality(tokens) = 1 then tokens[1] end))
    when actor = 'system' then '{"actorKind": "system"}'
    else '{}' end;
end $$;
