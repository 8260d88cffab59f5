-- The code of an error that a release up to 0.10.0 writes as text alone. These texts are those releases', and never change.
create or replace function set_outbox_error_code() returns trigger language plpgsql as $$
begin
  new.error_code := case
    when new.last_error = 'withheld: the person may no longer see this alert' then 'withheld'
    when new.last_error = 'superseded: a newer message about the same alert was sent first' then 'superseded'
    when new.last_error = 'not answered, and not called again: the alert no longer waits for it' then 'not_redialled'
    when new.last_error in ('not sent: the alert was resolved or acknowledged before its page arrived',
                            'not called: the alert was acknowledged first') then 'not_owed'
    when new.last_error = 'held: its monitor is silenced, in maintenance, or flapping and up for now' then 'held'
    when new.is_redial and new.last_error ~ '(no-answer|busy|took the call \(.*\))$' then 'unanswered'
  end;
  return new;
end $$;
