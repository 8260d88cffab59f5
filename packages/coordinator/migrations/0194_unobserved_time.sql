-- When an open incident's monitor went without a decided check, in milliseconds since 1970. See src/core/rounds/unobserved.ts.
alter table incident add column unobserved int8multirange not null default '{}';
