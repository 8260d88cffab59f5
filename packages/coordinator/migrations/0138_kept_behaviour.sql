-- What this network goes on doing as the release did from which it was upgraded.
create table kept_behaviour (name text primary key);

-- Before 0.3.0, whose first migration then runs in this transaction, plain /readyz was for load balancers.
insert into kept_behaviour
select 'readyz_for_balancers' from migration
 where name in ('0001_initial.sql', '0059_warnings.sql')
   and xmin::text::bigint = txid_current() % 4294967296
having array_agg(name) = '{0059_warnings.sql}';
