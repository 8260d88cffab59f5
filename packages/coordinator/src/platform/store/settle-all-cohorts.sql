-- Afterwards `monitor_state` alone is up to date, until the transaction ends.
create or replace function settle_all_cohorts() returns void language plpgsql as $$
begin
  lock table monitor_state in exclusive mode;
  perform settle_cohort(cohort, 9223372036854775807) from (select distinct cohort from sign_of_life) as cohorts;
end $$;
