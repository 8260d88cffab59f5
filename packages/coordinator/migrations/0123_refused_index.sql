-- Refusals are looked for every five seconds, among two weeks of checkpoints.
create index checkpoint_refused on checkpoint (size) where refused is not null;
