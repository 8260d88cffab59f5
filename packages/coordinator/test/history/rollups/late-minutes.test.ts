/** A result that arrives hours late changes its own minute, and no other. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { afterAll, expect, test } from 'vitest';
import { compareDay } from '../../../src/history/comparison/past.ts';
import { applyRetention } from '../../../src/history/retention/drop-expired.ts';
import { packRollups } from '../../../src/history/rollups/pack-rollups.ts';
import { packDue } from '../../../src/history/rollups/pack-rounds.ts';
import { rollUp } from '../../../src/history/rollups/roll-up.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { insertBatches } from '../../../src/platform/store/batches.ts';
import { insertResults, insertRounds } from '../../../src/platform/store/rounds/index.ts';
import { Sql, testStore } from '../../support/database.ts';
import { REGION_MINUTES, VERDICT_MINUTES } from '../../support/minutes.ts';
import { batchOf, insertMonitor, newId, resultOf, roundRow } from '../../support/rows.ts';

const KEEP = { rawDays: 14, minuteDays: 7 };
const T0 = Date.UTC(2026, 2, 10);
const END = T0 + 5 * HOUR_MS;

const { database, url } = await testStore();
const sql = new Sql(url);
afterAll(() => sql.close());

/** Down in the second hour. */
function roundAt(atMs: number) {
  const verdict = Math.floor((atMs - T0) / HOUR_MS) === 1 ? 'down' : 'up';
  return roundRow({ id: newId(atMs), openedAtMs: atMs, closedAtMs: atMs, verdict });
}

test('packed hours between a late result and the current minute keep their counts', async () => {
  await ensurePartitionsBetween(database, T0 / DAY_MS, T0 / DAY_MS);
  await insertMonitor(database, 'checkout', { intervalMs: 30_000 });
  const rounds = Array.from({ length: 600 }, (_, i) => roundAt(T0 + 15_000 + i * 30_000));
  await insertRounds(database, rounds);
  await rollUp(database, KEEP, END + MINUTE_MS);
  await packDue(database, END + MINUTE_MS);
  expect(await sql.count('round_block')).toBe(3);

  const late = batchOf(resultOf({ round: rounds[10]!.id, outcome: 'up' }));
  await insertBatches(database, [late.batch]);
  await insertResults(database, late.rows);
  await insertRounds(database, [roundAt(END + 15_000)]);
  await rollUp(database, KEEP, END + 2 * MINUTE_MS);

  expect(await sql.rows(`select at, up from ${REGION_MINUTES}`)).toEqual([
    { at: new Date(T0 + 5 * MINUTE_MS), up: 1 },
  ]);
  const totals = `select sum(up)::int as up, sum(down)::int as down from ${VERDICT_MINUTES}`;
  expect(await sql.rows(totals)).toEqual([{ up: 481, down: 120 }]);
});

const readDay = () => sql.rows('select up::int, down::int from verdict_day');

test('a clock that is set back into a packed hour adds to its counts', async () => {
  const backMs = T0 + HOUR_MS + 5_000;
  await insertRounds(database, [{ ...roundAt(backMs), verdict: 'up' }]);
  await rollUp(database, KEEP, backMs + 2 * MINUTE_MS);
  await rollUp(database, KEEP, T0 + 2 * DAY_MS);
  expect(await readDay()).toEqual([{ up: 482, down: 120 }]);
});

test.each([
  { hours: 'rows', isPacked: false, hourDays: 180, left: [6, 0] },
  { hours: 'packed', isPacked: true, hourDays: 180, left: [0, 1] },
  { hours: 'expired', isPacked: true, hourDays: 8, left: [0, 0] },
])(
  'a day keeps its counts when expired minutes are to be kept longer, and its hours are $hours',
  async ({ isPacked, hourDays, left }) => {
    const nowMs = T0 + 11 * DAY_MS;
    await packDue(database, nowMs);
    if (isPacked) await packRollups(database, nowMs);
    await applyRetention(database, { ...KEEP, hourDays, deliveryDays: 90 }, nowMs);
    expect([await sql.count('verdict_hour'), await sql.count('rollup_block')]).toEqual(left);
    await insertRounds(database, [roundAt(T0 + HOUR_MS + 10_000)]);
    await rollUp(database, { ...KEEP, minuteDays: 30 }, nowMs);
    expect(await readDay()).toEqual([{ up: 482, down: 120 }]);
    expect(await sql.count('block_due')).toBe(1);
  },
);

test('durations whose sum fits no column do not stop rollups', async () => {
  const fromMs = T0 + 20 * DAY_MS;
  const rounds = Array.from({ length: 1_100 }, (_, i) => roundAt(fromMs + i * 1_000));
  await insertRounds(database, rounds);
  const phases = { ...resultOf({}).phases, totalUs: Number.MAX_SAFE_INTEGER };
  const { batch, rows } = batchOf(
    ...rounds.map(({ id }) => resultOf({ round: id, outcome: 'up', phases })),
  );
  await insertBatches(database, [batch]);
  await insertResults(database, rows);
  await rollUp(database, KEEP, fromMs + 2 * DAY_MS);
  expect(
    await sql.rows('select up::int from rollup_day where at = $1', [new Date(fromMs)]),
  ).toEqual([{ up: 1_100 }]);
});

const voteOf = (region: string, round: string, isUp: boolean) =>
  resultOf({ round, region, agent: `${region}-1`, outcome: isUp ? 'up' : 'down' });

test.each([
  { office: 'offline', day: 30, passes: 4, differing: 0 },
  { office: 'up', day: 40, passes: 10, differing: 6 },
])(
  'the failures that differ from an office that is $office',
  async ({ day, passes, differing }) => {
    const fromMs = T0 + day * DAY_MS;
    const rounds = Array.from({ length: 10 }, (_, i) => roundAt(fromMs + i * MINUTE_MS));
    await insertRounds(database, rounds);
    const rows = [
      ...rounds.map(({ id }, i) => voteOf('eu', id, i < 4)),
      ...rounds.slice(0, passes).map(({ id }) => voteOf('office', id, true)),
    ].map((result) => ({
      result,
      leaf: JSON.stringify(result),
      batch: 'ab',
      index: 0,
      counted: true,
    }));
    await insertResults(database, rows);
    const nowMs = fromMs + HOUR_MS / 2;
    await rollUp(database, KEEP, nowMs);
    const monitor = { monitor: 'checkout', name: 'Checkout', intervalMs: MINUTE_MS, regions: [] };
    const { hours } = await compareDay(
      database,
      [{ ...monitor, verdict: 'down', state: null }],
      nowMs,
    );
    expect(hours?.find(({ region }) => region === 'eu')).toMatchObject({
      up: 4,
      down: 6,
      differing,
    });
  },
);
