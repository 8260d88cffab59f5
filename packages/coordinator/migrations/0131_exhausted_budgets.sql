-- The error budgets whose exhaustion was notified.
create table slo_exhausted (
  slo text not null,
  sli text not null,
  primary key (slo, sli)
);
