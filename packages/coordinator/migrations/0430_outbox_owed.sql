-- Whom a message is owed to, and for which alerts, as the router decided it. Null in other messages, and in those of 0.11.0.
alter table outbox add column owed jsonb;
