-- A subscriber is suspended when the receiver refuses it permanently. Other failures are retried.
alter table status_page_subscriber
  add column suspended_at timestamptz,
  add column last_error   text,
  -- The first of the current run of failures that are not the recipient's.
  add column failing_since timestamptz;
