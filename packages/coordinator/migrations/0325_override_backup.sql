-- The person who is next while an override lasts. Null: the next one of the rotation.
alter table rotation_override add column backup text;
