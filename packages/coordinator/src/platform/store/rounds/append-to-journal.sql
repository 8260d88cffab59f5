-- Also marks the rounds' minutes for rollup. Row i holds the rounds after those of row i - 1, up to `journal_ends[i]`.
create or replace function append_to_journal(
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
