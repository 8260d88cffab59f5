-- A monitor's regions as written, if they leave some out ('!ap-south'); otherwise null. The definition holds only the
-- patterns that add regions: rules and reports are signed from it, and their format has no exclusions.
alter table monitor_revision add column regions jsonb;
