-- How many ephemeral agents a reusable token admits at a time; null for a token that works once.
-- A reusable token has `used_at` set from the start, so that 0.7.0 does not enrol a witness with it.
alter table join_token add column agent_limit integer check (agent_limit > 0);
