-- Failures in a row, by which the digest's retries back off.
alter table digest_recipient add column failures integer not null default 0;
