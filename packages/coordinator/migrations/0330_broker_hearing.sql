-- What each coordinator hears over its broker. Both are null for the previous release.
alter table coordinator
  add column broker_server text,
  add column hears_quorum boolean;
