-- Set where somebody other than an admin wrote the calendar's address. Older calendars keep their reach.
alter table rotation add column is_public_only boolean not null default false;
