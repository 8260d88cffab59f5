-- The live events of edits and deployments. Every writer records its change in `audit`, so none can forget its event.
create or replace function queue_audit_events() returns trigger language plpgsql as $$
begin
  insert into queued_event (events)
  select jsonb_agg(
           case when kind = 'deployment'
                then jsonb_build_object('type', action, 'deployment', detail -> 'id', 'service', subject,
                                        'version', detail -> 'version', 'outcome', detail -> 'outcome')
                else jsonb_strip_nulls(jsonb_build_object(
                       'type', case when verb in ('deleted', 'removed', 'revoked') then 'resource.deleted' else 'resource.written' end,
                       'kind', kind, 'resource', subject, 'monitor', case when kind = 'monitor' then subject end))
           end order by id)
    from added, split_part(action, '.', 1) as kind, split_part(action, '.', 2) as verb
   where action in ('deployment.added', 'deployment.finished')
      or kind in ('monitor', 'channel', 'routing', 'rotation', 'source', 'slo', 'sla', 'maintenance', 'silence',
                  'status_page', 'team', 'client', 'region', 'keyring', 'override', 'digest')
         and verb in ('created', 'added', 'written', 'updated', 'changed', 'extended', 'ended', 'restored', 'approved',
                      'located', 'location_forgotten', 'published', 'deleted', 'removed', 'revoked')
  having count(*) > 0;
  return null;
end $$;
