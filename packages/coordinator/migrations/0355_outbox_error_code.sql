-- Code acts on an error's code, and no longer on its text.
alter table outbox add column error_code text;

create function set_outbox_error_code() returns trigger language plpgsql as $$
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

-- The previous release runs on the same database, and leaves the code as it finds it.
create trigger outbox_error_without_code before update of last_error on outbox for each row
  when (new.error_code is not distinct from old.error_code
        and (old.error_code is null or new.last_error is distinct from old.last_error))
  execute function set_outbox_error_code();

update outbox set last_error = last_error where last_error is not null;
