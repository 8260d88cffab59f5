/** The journal gives back what it was given, across rows, pages, minutes and partitions. */
import { HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { initialState } from '@trustmonitor/quorum';
import { expect, test } from 'vitest';
import { buildEngineConfig } from '../../../src/core/rounds/engine-config.ts';
import {
  appendToJournal,
  selectLastGood,
  type WholeRound,
} from '../../../src/platform/store/rounds/index.ts';
import {
  selectJournalled,
  selectJournalledById,
} from '../../../src/platform/store/rounds/journal-table.ts';
import { withSnapshot, type Snapshot } from '../../../src/platform/backups/dump.ts';
import { loadDatabase } from '../../../src/platform/backups/load.ts';
import type { StoredEvents } from '../../../src/platform/store/events.ts';
import { upsertStates } from '../../../src/platform/store/monitor-states.ts';
import { selectMonitor } from '../../../src/platform/store/monitors.ts';
import {
  confirmOpenSpans,
  insertChanges,
  selectOpenSpans,
} from '../../../src/platform/store/timeline.ts';
import {
  VoteSample,
  withJournalledVotes,
} from '../../../src/publishing/events/journalled-votes.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor, newId, resultOf, roundRow } from '../../support/rows.ts';
import { MEMBERS } from '../../support/scheduled.ts';

const { database, url } = await testStore();
const copy = await testStore();
const T0 = Date.UTC(2026, 2, 10) - 3 * MINUTE_MS - 100;
const MONITORS = Array.from({ length: 300 }, (_, i) => `m-${i}`);
const MODEL = resultOf({ outcome: 'up' });

const turns = Array.from({ length: 14 }, (_, turn) =>
  MONITORS.map((monitor, index): WholeRound => {
    const openedAtMs = T0 + turn * 30_000 + index;
    const round = roundRow({ id: newId(openedAtMs), monitor, openedAtMs, verdict: 'up' });
    const { region } = MEMBERS[turn % MEMBERS.length]!;
    const leaf = JSON.stringify({ ...MODEL, round: round.id, monitor, region });
    return {
      round,
      results: [{ round: round.id, leaf, batch: 'ab', index, counted: true, receivedAtMs: T0 }],
    };
  }),
);
for (const turn of turns) await appendToJournal(database, turn);

const inOrder = (all: WholeRound[]) =>
  all.toSorted((a, b) => a.round.openedAtMs - b.round.openedAtMs);

test.each([1, 9, 300])('the rounds of %i monitors are found by time, and by id', async (count) => {
  const monitors = MONITORS.slice(0, count);
  for (const [fromMs, beforeMs] of [
    [0, Infinity],
    [T0 + 30_000, T0 + 90_004],
  ] as const) {
    const wanted = turns
      .flatMap((turn) => turn.slice(0, count))
      .filter(({ round }) => round.openedAtMs >= fromMs && round.openedAtMs < beforeMs);
    expect(inOrder(await selectJournalled(database, monitors, { fromMs, beforeMs }))).toEqual(
      wanted,
    );
    const ids = [newId(T0), ...wanted.map(({ round }) => round.id)];
    expect(inOrder(await selectJournalledById(database, ids))).toEqual(wanted);
  }
});

test('a backup keeps the journal, and its restore explains the gap', async () => {
  await database.query(
    `insert into last_watched (at, process, uptime_ms) values ($now, gen_random_uuid(), 0)`,
  );
  await withSnapshot(url, (snapshot) => loadDatabase(copy.url, snapshot.layout, partsOf(snapshot)));
  const restored = await selectJournalled(copy.database, ['m-0'], {
    fromMs: 0,
    beforeMs: Infinity,
  });
  expect(inOrder(restored)).toEqual(turns.map(([first]) => first));
  const { rows } = await copy.database.query('select reason from last_watched');
  expect(rows).toEqual([{ reason: 'the database was restored from a backup' }]);
});

async function* partsOf(snapshot: Snapshot) {
  for (const table of snapshot.layout.tables) {
    for await (const bytes of snapshot.read(table)) yield { table: table.name, bytes };
  }
}

test('a total outage finds every monitor’s last good result of each region', async () => {
  const round = newId(T0 + HOUR_MS);
  const good = await selectLastGood(
    database,
    MONITORS.map((monitor) => ({ monitor, round })),
  );
  expect(
    MONITORS.map((monitor) =>
      good
        .get(monitor)
        ?.map((one) => one.round)
        .toSorted(),
    ),
  ).toEqual(MONITORS.map((_, i) => turns.slice(-MEMBERS.length).map((turn) => turn[i]!.round.id)));
});

test('a state reads the same after a steady round as after any other', async () => {
  await insertMonitor(database, 'shop');
  const { definition, shard } = (await selectMonitor(database, 'shop'))!;
  const rowAt = (rotation: number) => {
    const [clock, lastRound] = [T0 + rotation, newId(T0)];
    const state = {
      ...initialState(1, buildEngineConfig(definition)),
      clock,
      rotation,
      pastRounds: [lastRound],
    };
    return { monitor: 'shop', shard, state, lastRound, lastRoundAtMs: clock, standsUntilMs: clock };
  };
  for (const [i, isSteady] of [false, true, false].entries()) {
    const row = { ...rowAt(i + 1), isSteady };
    await upsertStates(database, [row]);
    expect((await selectMonitor(database, 'shop'))?.state).toEqual(row.state);
  }
});

test('a remembered span is confirmed only if nothing about it differs', async () => {
  await insertChanges(database, [{ monitor: 'shop', atMs: T0, state: 'up' }]);
  const [open] = await selectOpenSpans(database, ['shop'], T0 + 9);
  const confirms = async (changes: object) =>
    (await confirmOpenSpans(database, [{ ...open!, ...changes }], T0 + 9)).size === 1;
  expect(await confirms({ atMs: T0 + 3 })).toBe(true);
  for (const wrong of [
    { monitor: 'without-state' },
    { atMs: T0 - 1 },
    { state: 'down' },
    { regions: { eu: 'unknown' } },
    { lastRoundAtMs: T0 + 2 },
    { standsUntilMs: T0 + 4 },
  ]) {
    expect(await confirms(wrong), JSON.stringify(wrong)).toBe(false);
  }
  await insertChanges(database, [{ monitor: 'shop', atMs: T0 + 4, state: 'paused' }]);
  expect(await confirms({ atMs: T0 + 5 }), 'after a pause').toBe(false);
});

test('a sampled stream leaves out steady votes, and no other event', async () => {
  const { rows } = await database.query<{ id: string }>('select id from journal');
  const stored = rows.map(({ id }, seq) => ({
    seq,
    journalRows: [id],
    events: [{ type: 'other' }],
  }));
  const count = async (sample?: VoteSample): Promise<number[]> => {
    const read = await withJournalledVotes(database, stored as unknown as StoredEvents[], sample);
    const votes = read.flatMap(({ events }) => events.filter(({ type }) => type === 'vote.cast'));
    return [votes.length, read.flatMap(({ events }) => events).length - votes.length];
  };
  const all = turns.flat().length;
  expect(await count()).toEqual([all, rows.length]);
  const [votes, others] = await count(new VoteSample());
  expect([votes! >= 2_000, votes! < all, others]).toEqual([true, true, rows.length]);
});
