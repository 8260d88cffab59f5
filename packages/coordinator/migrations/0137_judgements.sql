-- The judgements that are on for a revision. The default describes the release before the upgrade, which may still
-- write revisions. It is empty if that release is older than 0.3.0, whose first migration then runs in this transaction.
do $$
declare
  is_before_030 boolean := (
    select array_agg(name) = '{0059_warnings.sql}' from migration
     where name in ('0001_initial.sql', '0059_warnings.sql')
       and xmin::text::bigint = txid_current() % 4294967296);
begin
  execute format(
    'alter table monitor_revision add column judgements text[] not null default %L',
    case when is_before_030 then '{}'
         else '{wholeBody,plainHttp2,redirectLimit,secretDetection,rateLimit,botChallenge}' end);
end $$;
