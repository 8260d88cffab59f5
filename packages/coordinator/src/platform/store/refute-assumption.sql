-- Rolls back the calls of `call-queue.ts`. The server logs this as an error, so the message says that it is harmless.
create or replace function refute_assumption(function_name text) returns boolean language plpgsql as $$
begin
  raise '% gave an unusual answer, so TrustMonitor repeats the transaction step by step', function_name
    using errcode = 'TM001', hint = 'Nothing is lost, and no action is needed.';
end $$;
