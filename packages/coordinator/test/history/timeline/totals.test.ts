/** Figures from totals are those that the pure calculation gives for every change. */
import { EventEmitter, once } from 'node:events';
import { measureTimeline, type Span, type TimelineSpan } from '@trustmonitor/evidence';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { selectExcludedTimes } from '../../../src/history/maintenance/occurrences-table.ts';
import { readSummedTimeline, readTimelines } from '../../../src/history/timeline/timelines.ts';
import { sumTimelines } from '../../../src/history/timeline/totals.ts';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { insertChanges, overwriteSpan } from '../../../src/platform/store/timeline.ts';
import { testStore } from '../../support/database.ts';
import { insertMaintenance, insertMonitor } from '../../support/rows.ts';

const { database } = await testStore();
const T0 = Date.UTC(2026, 2, 25);
const DAYS = 12;
const NOW = T0 + DAYS * DAY_MS + 5 * HOUR_MS;
const STATES = ['up', 'degraded', 'partial', 'down', 'unknown', 'paused', 'unwatched'] as const;

let monitors = 0;
/** Its verdicts stand until `standsUntilMs`, unless a change follows. */
async function newMonitor(standsUntilMs = NOW): Promise<string> {
  const monitor = `m-${(monitors += 1)}`;
  await insertMonitor(database, monitor);
  await database.query(
    `insert into monitor_state (monitor, state, last_round_at, traced_at, stands_until)
     values ($1, '{}', $2, $2, $3)`,
    [monitor, new Date(T0 - DAY_MS), new Date(standsUntilMs)],
  );
  return monitor;
}

/** By plain SQL, which knows nothing of totals. */
const flicker = (
  monitor: string,
  { fromMs, toMs }: Span,
  everyMs: number,
  db: Queryable = database,
) =>
  db.query(
    `insert into timeline (monitor, at_ms, state)
     select $1, at, ($5::text[])[at / $4 % ${STATES.length} + 1]
       from generate_series($2::bigint, $3::bigint - 1, $4::bigint) as at on conflict do nothing`,
    [monitor, fromMs, toMs, everyMs, STATES],
  );

async function selectEverySpan(monitor: string, nowMs: number, standsUntilMs = NOW) {
  const { rows } = await database.query<{ atMs: number; state: (typeof STATES)[number] }>(
    'select at_ms::float8 as "atMs", state from timeline where monitor = $1 and at_ms <= $2 order by at_ms',
    [monitor, nowMs],
  );
  return rows.flatMap(({ atMs, state: verdict }, i): TimelineSpan[] => {
    const toMs = rows[i + 1]?.atMs ?? Math.max(atMs, Math.min(standsUntilMs, nowMs));
    return verdict === 'unwatched' ? [] : [{ verdict, fromMs: atMs, toMs }];
  });
}

/** Counts the changes that the database sends. */
function counting() {
  const db = {
    changes: 0,
    mostAtOnce: 0,
    query: (async (text, values) => {
      const result = await database.query<{ packed?: string | null }>(text, values);
      const changes = result.rows.reduce((sum, { packed }) => sum + (packed?.length ?? 0) / 16, 0);
      db.changes += changes;
      db.mostAtOnce = Math.max(db.mostAtOnce, changes);
      return result;
    }) as Queryable['query'],
  };
  return db;
}

const instant = fc
  .tuple(
    fc.integer({ min: 0, max: DAYS }),
    fc.oneof(fc.constantFrom(0, 1, -1), fc.integer({ min: 0, max: DAY_MS })),
  )
  .map(([day, ms]) => T0 + day * DAY_MS + ms);
const span = fc
  .tuple(
    instant,
    fc.oneof(fc.integer({ min: 2, max: 4 * DAY_MS }), fc.constantFrom(HOUR_MS, DAY_MS)),
  )
  .map(([fromMs, lengthMs]) => ({ fromMs, toMs: fromMs + lengthMs }));
const pace = fc.constantFrom(7 * MINUTE_MS + 1, HOUR_MS, 5 * HOUR_MS + 13);

type Step = (monitor: string) => Promise<unknown>;
const named = (name: string, step: Step): Step => Object.assign(step, { toString: () => name });
const sumAt = (atMs: number) => named(`sum at ${atMs}`, () => sumTimelines(database, atMs));
const step = fc.oneof(
  instant.map(sumAt),
  fc
    .tuple(span, pace)
    .map((drawn) => named(`flicker ${JSON.stringify(drawn)}`, (id) => flicker(id, ...drawn))),
  fc
    .tuple(instant, fc.constantFrom(...STATES))
    .map(([atMs, state]) =>
      named(`${state} at ${atMs}`, (monitor) =>
        insertChanges(database, [{ monitor, atMs, state }]),
      ),
    ),
  span.map((when) =>
    named(`recover ${JSON.stringify(when)}`, (id) =>
      overwriteSpan(database, id, { verdict: 'down', ...when }),
    ),
  ),
  span.map((when) =>
    named(`maintain ${JSON.stringify(when)}`, (id) =>
      insertMaintenance(database, { monitors: [id], ...when }),
    ),
  ),
  fc
    .tuple(span, fc.constantFrom('delete from timeline', "update timeline set state = 'down'"))
    .map(([{ fromMs, toMs }, verb]) =>
      named(`${verb} ${fromMs} ${toMs}`, (id) =>
        database.query(`${verb} where monitor = $1 and at_ms between $2 and $3`, [
          id,
          fromMs,
          toMs,
        ]),
      ),
    ),
);

test('a figure is the same to the millisecond, whatever was written before or after the totals', async () => {
  const steps = fc.array(step, { maxLength: 4 });
  const story = fc.record({
    everyMs: pace,
    before: steps,
    after: steps,
    cuts: fc.array(instant, { maxLength: 3 }),
    // Such as a time zone's midnight.
    offsetMs: fc.constantFrom(0, -5.75 * HOUR_MS, 3 * DAY_MS + 1),
    nowMs: fc.oneof(fc.constant(NOW), instant),
    standsUntilMs: fc.oneof(fc.constant(NOW), instant),
  });
  const property = fc.property(story, async (drawn) => {
    const { cuts, nowMs, standsUntilMs } = drawn;
    const monitor = await newMonitor(standsUntilMs);
    await flicker(monitor, { fromMs: T0, toMs: T0 + 9 * DAY_MS }, drawn.everyMs);
    for (const run of [...drawn.before, sumAt(NOW), ...drawn.after]) await run(monitor);

    const period = { fromMs: T0 + drawn.offsetMs, toMs: NOW };
    const spans = await selectEverySpan(monitor, nowMs, standsUntilMs);
    const excluded = await selectExcludedTimes(database, [monitor], period);
    const { measure } = await readTimelines(database, [monitor], period, nowMs, {
      cutsMs: () => cuts,
    });
    const stable = await readSummedTimeline(database, monitor, period, nowMs, cuts);
    const edges = [period.fromMs, ...cuts.filter((ms) => ms > period.fromMs && ms < NOW), NOW];
    for (const part of edges.flatMap((fromMs) => edges.map((toMs) => ({ fromMs, toMs })))) {
      expect(measure(monitor, part)).toEqual(measureTimeline(spans, excluded, part));
      expect(measureTimeline(stable, [], part)).toEqual(measureTimeline(spans, [], part));
    }
  });
  await fc.assert(property, { numRuns: isLongRun ? 2_000 : 60 });
});

test('a long period is read in pieces until it has totals, and then only at its ends and in maintenance', async () => {
  const monitor = await newMonitor();
  const period = { fromMs: NOW - 20 * DAY_MS, toMs: NOW };
  await flicker(monitor, period, MINUTE_MS);
  for (const day of [2, 3, 4]) {
    const fromMs = T0 + day * DAY_MS + 23.5 * HOUR_MS;
    await insertMaintenance(database, { monitors: [monitor], fromMs, toMs: fromMs + HOUR_MS });
  }
  const excluded = await selectExcludedTimes(database, [monitor], period);
  const expected = measureTimeline(await selectEverySpan(monitor, NOW), excluded, period);

  const without = counting();
  expect((await readTimelines(without, [monitor], period, NOW)).measure(monitor)).toEqual(expected);
  expect(without.changes).toBeGreaterThan(28_000);
  expect(without.mostAtOnce).toBe(10_000);

  await sumTimelines(database, NOW);
  const withTotals = counting();
  const { measure } = await readTimelines(withTotals, [monitor], period, NOW);
  expect(measure(monitor)).toEqual(expected);
  expect(withTotals.changes).toBeLessThan(1_440 + 200);
  expect(() => measure(monitor, { fromMs: T0, toMs: NOW })).toThrow('without a cut');
});

test('a backdated change that commits after the sum neither waits for it nor is lost', async () => {
  const monitor = await newMonitor();
  const period = { fromMs: T0, toMs: NOW };
  await flicker(monitor, period, 10 * MINUTE_MS);
  const signals = new EventEmitter();
  const [written, summed] = [once(signals, 'written'), once(signals, 'summed')];
  const late = database.transaction(async (tx) => {
    await overwriteSpan(tx, monitor, {
      verdict: 'down',
      fromMs: T0 + DAY_MS,
      toMs: T0 + 3 * DAY_MS,
    });
    signals.emit('written');
    await summed;
  });
  await written;
  await sumTimelines(database, NOW).finally(() => signals.emit('summed'));
  await late;

  const expected = measureTimeline(await selectEverySpan(monitor, NOW), [], period);
  const read = async (db: Queryable) =>
    (await readTimelines(db, [monitor], period, NOW)).measure(monitor);
  expect(await read(database)).toEqual(expected);
  await sumTimelines(database, NOW);
  const db = counting();
  expect(await read(db)).toEqual(expected);
  expect(db.changes).toBeLessThan(100);
});

test('a steady monitor has no totals', async () => {
  const [steady, busy] = [await newMonitor(), await newMonitor()];
  await flicker(steady, { fromMs: T0, toMs: NOW }, DAY_MS);
  await flicker(busy, { fromMs: T0, toMs: T0 + 3 * DAY_MS }, 10 * MINUTE_MS);
  await sumTimelines(database, NOW);
  const { rows } = await database.query(
    'select monitor, to_ms::float8 as "toMs" from timeline_total where monitor = any ($1) order by to_ms',
    [[steady, busy]],
  );
  expect(rows).toEqual([0, 1, 2, 3].map((day) => ({ monitor: busy, toMs: T0 + day * DAY_MS })));
});

test('the database reads no change of a summed day to find when a monitor was first measured', async () => {
  const monitor = await newMonitor();
  await flicker(monitor, { fromMs: T0, toMs: NOW }, MINUTE_MS);
  await sumTimelines(database, NOW);
  await database.query('analyze timeline');
  const read = await database.transaction(async (tx) => {
    const count = async (): Promise<number> => {
      const { rows } = await tx.query<{ count: number }>(
        `select (pg_stat_get_xact_tuples_returned('timeline'::regclass)
               + pg_stat_get_xact_tuples_returned('timeline_pkey'::regclass))::int as count`,
      );
      return rows[0]!.count;
    };
    const before = await count();
    await readTimelines(tx, [monitor], { fromMs: T0, toMs: NOW }, NOW);
    return (await count()) - before;
  });
  const ofToday = (NOW % DAY_MS) / MINUTE_MS;
  expect(read).toBeGreaterThanOrEqual(ofToday);
  expect(read).toBeLessThan(ofToday + 20);
});
