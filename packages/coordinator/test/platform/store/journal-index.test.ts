/** What an opening incident reads of a journal that is full of other monitors' rounds. */
import { HOUR_MS } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import {
  encodeJournal,
  insertJournalRows,
  JournalIndex,
  selectLastGood,
} from '../../../src/platform/store/rounds/index.ts';
import { MAX_UNLISTED_ROWS } from '../../../src/platform/store/rounds/last-good.ts';
import { testStore } from '../../support/database.ts';
import { newId, resultOf, roundRow } from '../../support/rows.ts';
import { MEMBERS } from '../../support/scheduled.ts';

const { database } = await testStore();
const T0 = Date.UTC(2026, 2, 10);
const OTHER_ROWS = 3 * MAX_UNLISTED_ROWS;
const index = new JournalIndex();

/** Steady rounds, one in each region. Returns their ids. */
async function check(monitor: string, fromMs: number): Promise<string[]> {
  const ids: string[] = [];
  for (const [i, { region }] of MEMBERS.entries()) {
    const openedAtMs = fromMs + i * 30_000;
    const round = roundRow({ id: newId(openedAtMs), monitor, openedAtMs, verdict: 'up' });
    const leaf = JSON.stringify(resultOf({ outcome: 'up', round: round.id, monitor, region }));
    const result = {
      round: round.id,
      leaf,
      batch: 'ab',
      index: 0,
      counted: true,
      receivedAtMs: T0,
    };
    const rows = encodeJournal([{ round, results: [result] }]);
    await insertJournalRows(database, rows);
    index.add(rows);
    ids.push(round.id);
  }
  return ids;
}

await check('early', T0 - HOUR_MS);
const early = await check('early', T0);
await database.query(
  `insert into journal (id, slot, keys, marks, entries)
   select uuid7_floor($1::timestamptz + n * interval '100 milliseconds'), 0, '{1}', '{1}', '' from generate_series(1, $2) as n`,
  [new Date(T0 + 600_000), OTHER_ROWS],
);
const late = await check('late', T0 + 2_400_000);
await database.query('analyze journal');

/** The rounds that it finds, and how many rows of the journal it reads for them. */
function search(monitor: string, known?: JournalIndex) {
  return database.transaction(async (tx) => {
    const count = async (): Promise<number> => {
      const { rows } = await tx.query<{ n: number }>(
        "select sum(seq_tup_read + idx_tup_fetch)::int as n from pg_stat_xact_user_tables where relname like 'journal%'",
      );
      return rows[0]!.n;
    };
    const before = await count();
    const good = await selectLastGood(tx, [{ monitor, round: newId(T0 + HOUR_MS) }], known);
    const rounds = (good.get(monitor) ?? []).map(({ round }) => round).toSorted();
    return { rounds, read: (await count()) - before };
  });
}

test('the index leads to a monitor’s rows, where a search reads those of all others', async () => {
  const [indexed, searched] = [await search('early', index), await search('early')];
  expect([indexed.rounds, searched.rounds]).toEqual([early, early]);
  expect(indexed.read).toBeLessThan(50);
  expect(searched.read).toBeGreaterThan(OTHER_ROWS);
});

test('after a takeover, only the newest rows are searched', async () => {
  const empty = new JournalIndex();
  expect((await search('late', empty)).rounds).toEqual(late);
  const { rounds, read } = await search('early', empty);
  expect(rounds).toEqual([]);
  // Once for where they begin, and once for the monitor.
  expect(read).toBeLessThan(2 * MAX_UNLISTED_ROWS + 100);
});
