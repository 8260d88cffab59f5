-- The keys that order a message which was queued without any.
create or replace function outbox_keys(message jsonb) returns text[] language plpgsql immutable as $$
begin
  return array_remove(coalesce(case
    when message ->> 'type' = 'alerts.grouped' then
      (select array_agg(key) from jsonb_array_elements(message -> 'alerts') as one,
              unnest(outbox_keys(one)) as key)
    when message ? 'incident' then array[message ->> 'incident']
    when message ->> 'type' in ('monitor.flapping', 'monitor.settled') then
      array['flapping/' || (message #>> '{monitor,id}')]
    when message ->> 'type' in ('monitor.anomalous', 'monitor.normal') then
      array['anomaly/' || (message ->> 'kind') || '/' || (message #>> '{monitor,id}')]
    when message ->> 'type' in ('slo.burning', 'slo.recovered') then
      array['slo/' || (message ->> 'slo') || '/' || (message ->> 'sli')]
    when message ->> 'type' in ('monitoring.unknown', 'monitoring.restored') then
      array['monitoring.unknown']
    when message ->> 'type' in ('monitoring.failing', 'monitoring.recovered') then
      case when message -> 'subjects' = '[]' then array[message ->> 'topic'] else
        (select array_agg((message ->> 'topic') || '/' || subject)
           from jsonb_array_elements_text(message -> 'subjects') as subject) end
    when message ->> 'type' = 'monitoring.agents_flagged' then
      (select array_agg('agent/' || (agent ->> 'agent'))
         from jsonb_array_elements(message -> 'agents') as agent)
  end, array[message ->> 'type']), null);
end $$;
