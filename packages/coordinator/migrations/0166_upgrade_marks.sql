-- A monitor that its target turns away is now announced as unknown. Those that already are had their warning.
insert into unknown_monitor (monitor, announced)
select monitor, 'before_upgrade' from monitor_state
 where verdict = 'unknown' and state -> 'unknown' -> 'turnedAway' = 'true'::jsonb
on conflict do nothing;

-- Earlier releases would send the mark that stands for a sealed password in a channel's address.
alter table coordinator add column reads_sealed_addresses boolean not null default false;
