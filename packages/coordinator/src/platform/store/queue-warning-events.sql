-- The live events of warnings. They have no texts, which could name the monitors of another team.
create or replace function queue_warning_events() returns trigger language plpgsql as $$
declare
  steps jsonb;
begin
  if tg_op = 'INSERT' then
    select jsonb_agg(jsonb_build_object('type', 'warning.' || step, 'warning', id, 'kind', kind, 'severity', severity,
                                        'at', case step when 'opened' then opened_at else resolved_at end)
                     order by id, step)
      into steps
      from added, unnest(array['opened', 'resolved']) as step
     where step = 'opened' or resolved_at is not null;
  else
    -- A window needs no join, which would be quadratic if the plan of a small statement met a storm.
    select jsonb_agg(jsonb_build_object('type', 'warning.' || step, 'warning', id, 'kind', kind, 'severity', severity,
                                        'at', resolved_at)
                     order by id)
      into steps
      from (select id, kind, severity, resolved_at, is_new,
                   case when resolved_at is not null then case when lag(resolved_at) over same is null then 'resolved' end
                        when lag(resolved_at) over same is not null then 'opened'
                        when is_acknowledged and not lag(is_acknowledged) over same then 'acknowledged'
                        when (severity, stage) <> (lag(severity) over same, lag(stage) over same) then 'updated'
                   end as step
              from (select id, kind, severity, stage, resolved_at, acknowledged is not null as is_acknowledged, false as is_new
                      from former
                    union all
                    select id, kind, severity, stage, resolved_at, acknowledged is not null, true from added) as versions
            window same as (partition by id order by is_new)) as changes
     where is_new and step is not null;
  end if;
  if steps is not null then insert into queued_event (events) values (steps); end if;
  return null;
end $$;
