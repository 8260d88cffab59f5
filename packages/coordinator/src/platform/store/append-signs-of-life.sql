-- Writes all or none. Each sign names the one before it: if that is gone, the cohort was settled, or the database has
-- lost commits.
create or replace function append_signs_of_life(signs_of_life jsonb) returns boolean language plpgsql
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
begin
  if signs_of_life = '[]' then return true; end if;
  -- Waits for `settle_all_cohorts`, and then sees that it has ended the cohorts.
  lock table monitor_state in row exclusive mode;
  if exists (select from jsonb_to_recordset(signs_of_life) as given (cohort uuid, follows bigint)
              where given.follows is not null
                and (select true from sign_of_life where cohort = given.cohort and number = given.follows) is null)
  then
    return false;
  end if;
  insert into sign_of_life select * from jsonb_populate_recordset(null::sign_of_life, signs_of_life);
  return true;
end $$;
