create or replace function insert_rounds(
  ids uuid[], monitor_ids text[], revisions integer[], openings timestamptz[], closings timestamptz[], verdicts text[],
  quorums integer[], member_lists text[], vote_lists text[]
) returns void language plpgsql set plan_cache_mode = force_generic_plan as $$
begin
  with stored as (
    insert into round (id, monitor, revision, opened_at, closed_at, verdict, required, members, votes)
    select * from unnest(ids, monitor_ids, revisions, openings, closings, verdicts, quorums,
                         member_lists::jsonb[], vote_lists::jsonb[])
    returning id, monitor)
  insert into rollup_dirty (minute, monitors)
  select date_bin('1 minute', uuid7_time(id), 'epoch'), array_agg(distinct monitor) from stored group by 1;
end $$;
