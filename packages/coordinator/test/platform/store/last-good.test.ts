/** Last good results, queried together for all monitors that go down in one turn. */
import type { Result, Verdict } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import {
  insertResults,
  insertRounds,
  selectLastGood,
} from '../../../src/platform/store/rounds/index.ts';
import { testStore } from '../../support/database.ts';
import { newId, resultOf, roundRow } from '../../support/rows.ts';

const { database } = await testStore();
const T0 = Date.now() - 3_600_000;

interface Seen {
  readonly region: string;
  readonly outcome?: Result['outcome'];
  readonly verdict?: Verdict;
  readonly counted?: boolean;
}

/** One single-region round per second. Its duration in ms equals its index. */
async function history(monitor: string, rounds: readonly Seen[]): Promise<void> {
  for (const [i, seen] of rounds.entries()) {
    const { region, outcome = 'up', verdict = 'up', counted = true } = seen;
    const id = newId(T0 + i * 1_000);
    await insertRounds(database, [roundRow({ id, monitor, verdict })]);
    const agent = `${region}-1`;
    const result = resultOf({ monitor, round: id, agent, region, outcome, durationMs: i });
    const leaf = JSON.stringify(result);
    const row = { result, leaf, batch: '00'.repeat(32), index: 0, counted };
    await insertResults(database, [row]);
  }
}

test('returns each region’s newest counted up result from the last good rounds', async () => {
  const steady = Array.from({ length: 31 }, () => ({ region: 'eu' }));
  await history('shop', [
    ...[{ region: 'ap' }, { region: 'us' }, ...steady],
    ...[
      { region: 'us', counted: false },
      { region: 'eu', verdict: 'partial' as const },
    ],
    ...[{ region: 'us', verdict: 'degraded' as const, outcome: 'abstain' as const }],
    { region: 'eu', verdict: 'down', outcome: 'down' },
    { region: 'us' },
  ]);
  await history('cart', [{ region: 'ap' }, { region: 'ap' }]);
  const before = (monitor: string, atS: number) => ({
    monitor,
    round: newId(T0 + atS * 1_000 - 1),
  });
  const good = await selectLastGood(database, [
    ...[before('shop', 37), before('cart', 9), before('none', 9)],
  ]);
  const found = [...good].map(([monitor, results]) => [
    monitor,
    ...results.map(({ region, durationMs }) => `${region} ${durationMs}`),
  ]);
  expect(found.toSorted()).toEqual([
    ['cart', 'ap 1'],
    ['shop', 'eu 32'],
  ]);
});

test('reads only the results of those rounds, also while the table has no statistics', async () => {
  await history('busy', [{ region: 'eu' }]);
  const read = await database.transaction(async (tx) => {
    await tx.query(
      `insert into result
       select copy.* from result r, generate_series(1, 3000) as n,
              jsonb_populate_record(r, jsonb_build_object('round', left(r.round::text, 24) || lpad(n::text, 12, '0'))) as copy
        where r.monitor = 'busy'`,
    );
    const count = async (): Promise<number> => {
      const { rows } = await tx.query<{ count: number }>(
        "select sum(seq_tup_read + idx_tup_fetch)::int as count from pg_stat_xact_user_tables where relname like 'result%'",
      );
      return rows[0]!.count;
    };
    const before = await count();
    expect((await selectLastGood(tx, [{ monitor: 'busy', round: newId() }])).size).toBe(1);
    return (await count()) - before;
  });
  expect(read).toBeLessThan(100);
});
