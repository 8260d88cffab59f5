-- The witnesses' signature lines, if the checkpoint lacks only that of the root's tiebreaker.
alter table checkpoint add column tied text[];
