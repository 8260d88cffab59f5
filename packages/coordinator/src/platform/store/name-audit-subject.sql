-- What the subject of an audit entry is called. Null if its id is its name, or if nothing is known of it.
-- `written_at` is given only for an entry of an earlier release, which recorded no name.
create or replace function name_audit_subject(act text, target text, facts jsonb, written_at timestamptz) returns text
language plpgsql stable as $$
declare
  noun text := case when act = 'team.moved' then facts ->> 'kind' else split_part(act, '.', 1) end;
  target_id uuid := case when target ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' then target end;
  monitor_id text := target;
  called text;
begin
  -- The SLA of a monitor has the actions of a named one, without fields.
  if noun in ('monitor', 'check', 'report', 'incident') or noun = 'sla' and act <> 'team.moved' and not facts ? 'fields' then
    if noun = 'incident' then
      called := coalesce(facts ->> 'title', (select title from declared_incident where id = target_id));
      monitor_id := (select monitor from incident where id = target_id);
    end if;
    return coalesce(called, (
      select definition ->> 'name' from monitor_revision
       where monitor = monitor_id and coalesce(revision = (facts ->> 'revision')::int, created_at <= written_at, true)
       order by revision desc limit 1));
  elsif noun in ('token', 'session') and target_id is not null then
    return (select case when account.id is null then format('%s #%s', token.name, right(target, 6))
                        when account.name <> account.email then format('%s (%s)', account.name, account.email)
                        else account.name end
              from token left join account on account.token_id = token.id where token.uid = target_id);
  elsif noun in ('user', 'own_channel', 'own_paging', 'chat_user', 'calendar', 'shift_notice') then
    return (select case when account.name <> account.email then format('%s (%s)', account.name, account.email) else account.name end
              from account join token on token.id = account.token_id
             where (account.id = target_id or token.name = target) and coalesce(account.created_at <= written_at, true)
             order by account.id desc limit 1);
  elsif noun = 'silence' then
    return (select coalesce((select string_agg(coalesce(name_audit_subject('monitor.', named, '{}', written_at), named), ', ')
                               from jsonb_array_elements_text(match -> 'monitors') as named
                             having count(*) <= 5), reason)
              from silence where id = target_id);
  elsif noun = 'warning' then
    return (select summary from warning where id = target_id);
  elsif noun = 'notice' then
    return (select subject from notice where id = target_id);
  elsif noun = 'ban' then
    return regexp_replace(facts ->> 'subject', '^address:', '');
  elsif noun = 'traffic_ban' then
    return coalesce((select concat_ws(' on ', client, service) from traffic_ban where id = target_id), facts ->> 'client');
  elsif noun = 'join_token' then
    return (select format('%s for %s', target, subject) from audit
             where action = 'agent.invited' and detail ->> 'id' = target order by id desc limit 1);
  end if;

  -- A resource that is written or deleted has its name in the entry.
  called := coalesce(facts #>> '{version,name}', facts #>> '{version,title}', facts #>> '{after,name}', facts #>> '{before,name}',
                     jsonb_path_query_first(facts, '$.fields[*] ? (@.field == "name" || @.field == "title").before') #>> '{}');
  if called is not null or facts ? 'fields' then
    return called;
  end if;
  return case
    when noun = 'region' then (select name from region_name where region = target)
    when noun = 'channel' then (select definition ->> 'name' from channel where id = target)
    when noun in ('rotation', 'override') then (select definition ->> 'name' from rotation where id = target)
    when noun = 'source' then (select definition ->> 'name' from source where id = target)
    when noun = 'slo' then (select definition ->> 'name' from slo where id = target)
    when noun = 'maintenance' then (select definition ->> 'name' from maintenance_window where id = target)
    when noun = 'status_page' then (select definition ->> 'title' from status_page where id = target)
    when noun = 'client' then (select name from client where id = target order by removed_at desc limit 1) end;
end $$;
