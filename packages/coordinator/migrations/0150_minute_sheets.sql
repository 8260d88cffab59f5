-- The minutes of hours that are not rolled up yet, a row for each minute of several monitors. See
-- src/platform/store/rollups/minute-sheet.ts.
create table minute_sheet (
  -- Begins with the time of its hour.
  sheet  uuid not null,
  at     timestamptz not null,
  -- A text for each monitor.
  sums   jsonb not null,
  primary key (sheet, at)
-- A reader wants one monitor's text, and should not have to decompress the others.
) with (toast_tuple_target = 8160);

-- Where a due hour's minutes are. Null if they are rows.
alter table rollup_due add column sheet uuid;

-- Earlier releases do not read sheets. True once none of them can return.
alter table journal_enabled add column has_sheets boolean not null default false;
update journal_enabled set has_sheets = not exists (select from keyring);
alter table coordinator add column reads_sheets boolean not null default false;
