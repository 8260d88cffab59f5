-- What people call a region. Its id is signed into the key ring, and takes only Latin letters.
create table region_name (
  region text primary key,
  name text not null
);
