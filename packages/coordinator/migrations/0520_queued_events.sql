-- Edits, deployments and warnings become live events. The lock of `insert_events` delays every round's commit, so a long
-- transaction must not take it early: its events wait here, one row for each statement, until it commits.
create table queued_event (
  id bigint generated always as identity primary key,
  events jsonb not null
);

-- Each function is replaced by its file in platform/store/.
create function queue_audit_events() returns trigger language plpgsql as $$ begin return null; end $$;
create function queue_warning_events() returns trigger language plpgsql as $$ begin return null; end $$;
create function publish_queued_events() returns trigger language plpgsql as $$ begin return null; end $$;

create trigger queue_events after insert on audit
  referencing new table as added for each statement execute function queue_audit_events();
create trigger queue_opened_events after insert on warning
  referencing new table as added for each statement execute function queue_warning_events();
create trigger queue_changed_events after update on warning
  referencing old table as former new table as added for each statement execute function queue_warning_events();
create constraint trigger publish_events after insert on queued_event
  deferrable initially deferred for each row execute function publish_queued_events();
