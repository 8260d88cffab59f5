-- What every turn of the decision loop writes (src/core/loop/commit.ts). As statements, these took longer to parse and
-- plan than to run. A function keeps its plans for the session, which also works behind a pooler.
--
-- A plan may be made while a table is still empty. So the functions that read growing tables allow only index lookups,
-- and no JIT compilation, which the cost of a disabled plan would set off.

-- Returns the shards that are still held under these epochs, and locks them.
create function lock_owned_shards(coordinator_id text, shard_ids smallint[], shard_epochs bigint[])
  returns setof smallint language plpgsql set plan_cache_mode = force_generic_plan as $$
begin
  return query
    select id from shard
     where owner = coordinator_id and epoch = shard_epochs[array_position(shard_ids, id)]
     order by id for key share;
end $$;

-- False if the turn was already committed.
create function note_turn(coordinator_id text, turn_number bigint) returns boolean language plpgsql as $$
begin
  insert into turn as before (coordinator, last) values (coordinator_id, turn_number)
  on conflict (coordinator) do update set last = excluded.last where before.last < excluded.last;
  return found;
end $$;

-- Returns the batches that were neither stored nor in `log_entry`. One that may be archived must be looked for in its tile.
create function insert_batches(
  batch_digests bytea[], batch_agents text[], batch_seqs bigint[], batch_envelopes text[], batch_leaf_hashes bytea[],
  archive_buckets smallint[], archive_marks integer[]
) returns table (inserted bytea, may_be_archived boolean) language plpgsql
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
begin
  return query
    insert into batch (digest, agent, seq, envelope, leaf_hashes)
    select * from unnest(batch_digests, batch_agents, batch_seqs, batch_envelopes, batch_leaf_hashes) as incoming (digest)
     where (select idx from log_entry e where e.digest = incoming.digest) is null
    on conflict (digest) do nothing
    returning digest,
      -- A batch is logged after the checkpoint that it names, so new ones need no search. A tile has 256 leaves.
      coalesce((select size from checkpoint where note_digest = seen), 0) < (select tiles * 256 from log_archive)
      and exists (select from log_archive_index
                   where bucket = archive_buckets[array_position(batch_digests, digest)]
                     and archive_marks[array_position(batch_digests, digest)] = any (marks));
end $$;

-- Also marks the rounds' minutes for rollup. Row i holds the rounds after those of row i - 1, up to `journal_ends[i]`.
create function append_to_journal(
  journal_ids uuid[], journal_slots smallint[], journal_minutes timestamptz[], journal_entries bytea[], journal_ends integer[],
  round_monitors text[], round_keys integer[], round_marks smallint[]
) returns void language plpgsql set plan_cache_mode = force_generic_plan as $$
declare
  start integer := 1;
begin
  for i in 1 .. cardinality(journal_ids) loop
    insert into rollup_dirty (minute, monitors) values (journal_minutes[i], round_monitors[start : journal_ends[i]]);
    insert into journal (id, slot, keys, marks, entries)
    values (journal_ids[i], journal_slots[i], round_keys[start : journal_ends[i]], round_marks[start : journal_ends[i]],
            journal_entries[i]);
    start := journal_ends[i] + 1;
  end loop;
end $$;

-- Writes the states after steady rounds, where these just continue a timeline that is up. Returns those monitors.
create function advance_states(
  state_monitors text[], state_shards smallint[], state_documents text[], state_rounds uuid[], state_rotations bigint[],
  state_starts timestamptz[], state_ends timestamptz[], state_expiries timestamptz[], latest_ms bigint
) returns setof text language plpgsql
  set plan_cache_mode = force_generic_plan set enable_seqscan = off set enable_hashjoin = off set enable_mergejoin = off
  set jit = off as $$
begin
  if cardinality(state_monitors) = 0 then return; end if;
  return query
    update monitor_state s
       set state = decided.state::jsonb, verdict = 'up', last_round_at = decided.at, traced_at = decided.at,
           stands_until = decided.stands_until, steady_round = decided.round, rotation = decided.rotation
      from unnest(state_monitors, state_shards, state_documents, state_rounds, state_rotations,
                  state_starts, state_ends, state_expiries)
        as decided (monitor, shard, state, round, rotation, began_at, at, stands_until)
     where s.monitor = decided.monitor
       and decided.shard = (select shard from monitor where id = decided.monitor)
       and s.traced_at = s.last_round_at and s.traced_at <= decided.at and s.stands_until >= decided.began_at
       and (select state from timeline where monitor = decided.monitor and at_ms <= latest_ms
             order by at_ms desc limit 1) = 'up'
    returning s.monitor;
end $$;

-- Appends leaves to the Merkle tree of RFC 9162, and returns the index of the first. The log stays locked.
-- A batch's entry copies its agent from the batch, which must be stored first.
create function append_to_log(leaf_kinds text[], leaf_digests bytea[], leaf_bodies bytea[])
  returns bigint language plpgsql set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $$
declare
  first_index bigint;
  heads bytea[];
  head bytea;
  height integer;
  place bigint;
  new_levels smallint[] := '{}';
  new_places bigint[] := '{}';
  new_hashes bytea[] := '{}';
begin
  select size, frontier into first_index, heads from log_state for update;
  for i in 1 .. cardinality(leaf_bodies) loop
    head := sha256('\x00'::bytea || leaf_bodies[i]);
    height := 0;
    place := first_index + i - 1;
    loop
      -- Tiles hold every eighth level of the tree.
      if height % 8 = 0 then
        new_levels := array_append(new_levels, (height / 8)::smallint);
        new_places := array_append(new_places, place);
        new_hashes := array_append(new_hashes, head);
      end if;
      exit when place % 2 = 0;
      -- A right child completes its parent.
      head := sha256('\x01'::bytea || heads[cardinality(heads)] || head);
      heads := trim_array(heads, 1);
      height := height + 1;
      place := place / 2;
    end loop;
    heads := array_append(heads, head);
  end loop;

  insert into log_entry (idx, kind, digest, body, agent)
  select first_index + n - 1, kind, digest, body, (select agent from batch b where b.digest = leaf.digest)
    from unnest(leaf_kinds, leaf_digests, leaf_bodies) with ordinality as leaf (kind, digest, body, n);
  insert into log_tile (level, idx, hashes)
  select level, at / 256, string_agg(hash, '' order by at)
    from unnest(new_levels, new_places, new_hashes) as node (level, at, hash) group by 1, 2
  on conflict (level, idx) do update set hashes = log_tile.hashes || excluded.hashes;
  update log_state set size = first_index + cardinality(leaf_bodies), frontier = heads;
  return first_index;
end $$;

-- The lock (`events` in advisory-locks.ts) makes rows visible in sequence order, so a reader never skips a lower number.
create function insert_events(live_events jsonb, vote_rows uuid[]) returns void language plpgsql as $$
begin
  if live_events = '[]' and cardinality(vote_rows) = 0 then return; end if;
  perform pg_advisory_xact_lock(7070004);
  insert into event (events, journal_rows) values (live_events, nullif(vote_rows, '{}'));
end $$;

-- A whole commit whose rounds are all steady. If anything is not as expected, it writes nothing and returns false.
-- Behind a pooler, a statement outside a transaction has no timeout of its own.
create function commit_steady_turn(
  coordinator_id text, turn_number bigint, shard_ids smallint[], shard_epochs bigint[], ring_version bigint,
  batch_digests bytea[], batch_agents text[], batch_seqs bigint[], batch_envelopes text[], batch_leaf_hashes bytea[],
  archive_buckets smallint[], archive_marks integer[],
  journal_ids uuid[], journal_slots smallint[], journal_minutes timestamptz[], journal_entries bytea[], journal_ends integer[],
  round_monitors text[], round_keys integer[], round_marks smallint[],
  state_monitors text[], state_shards smallint[], state_documents text[], state_rounds uuid[], state_rotations bigint[],
  state_starts timestamptz[], state_ends timestamptz[], state_expiries timestamptz[], latest_ms bigint,
  signs_of_life jsonb,
  leaf_kinds text[], leaf_digests bytea[], leaf_bodies bytea[],
  live_events jsonb, vote_rows uuid[]
) returns boolean language plpgsql set plan_cache_mode = force_generic_plan set lock_timeout = '30s' as $$
begin
  if (select count(*) from lock_owned_shards(coordinator_id, shard_ids, shard_epochs)) < cardinality(shard_ids) then
    raise 'a shard was lost';
  end if;
  if not note_turn(coordinator_id, turn_number) then return true; end if;
  if (select count(*) from insert_batches(batch_digests, batch_agents, batch_seqs, batch_envelopes, batch_leaf_hashes,
                                          archive_buckets, archive_marks)
       where may_be_archived is not true) < cardinality(batch_digests) then
    raise 'a batch may have been sent again';
  end if;
  perform append_to_journal(journal_ids, journal_slots, journal_minutes, journal_entries, journal_ends,
                            round_monitors, round_keys, round_marks);
  if not append_signs_of_life(signs_of_life) then raise 'a cohort has ended'; end if;
  if (select count(*) from advance_states(state_monitors, state_shards, state_documents, state_rounds, state_rotations,
                                          state_starts, state_ends, state_expiries, latest_ms))
     < cardinality(state_monitors) then
    raise 'a timeline changes';
  end if;
  if cardinality(leaf_bodies) > 0 then perform append_to_log(leaf_kinds, leaf_digests, leaf_bodies); end if;
  if (select max(version) from keyring) > ring_version then raise 'there is a newer key ring'; end if;
  perform insert_events(live_events, vote_rows);
  return true;
exception when raise_exception then
  return false;
end $$;
