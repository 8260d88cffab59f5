-- Signals to all coordinators in two ways, because a pooler passes on no notification. The message of level `info`
-- always reaches the client that wrote, and a coordinator relays it over the broker after its commit (`notifications.ts`).
create or replace function send_signal(channel text, payload text) returns void language plpgsql as $$
begin
  perform pg_notify(channel, payload);
  raise info using errcode = 'TM002', message = channel, detail = payload;
end $$;
