/** Every reader finds the same on sheets, and in the blocks that are made of them, as in an earlier release's rows once they are converted. */
import { gridOf } from '@trustmonitor/alerting';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { selectMinuteLatencies } from '../../../src/alerting/anomalies/baselines-table.ts';
import {
  hasMinuteRows,
  readRows,
  storeMinutes,
} from '../../../src/platform/store/rollups/index.ts';
import {
  selectAnswerSums,
  selectSlowMonitors,
  selectVerdictSums,
} from '../../../src/history/uptime/slo-sums.ts';
import { selectResponseTimes } from '../../../src/publishing/status-pages/response-times.ts';
import { rollUpCoarse } from '../../../src/history/rollups/roll-up.ts';
import { FULL_SPEED } from '../../../src/platform/offload/task.ts';
import type { Database } from '../../../src/platform/store/database.ts';
import { selectMonitorRows } from '../../../src/platform/store/monitor-lists.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { testStore } from '../../support/database.ts';
import { REGION_MINUTES, VERDICT_MINUTES } from '../../support/minutes.ts';
import { insertMonitor } from '../../support/rows.ts';
import { convertMinutes } from '../../../src/history/rollups/convert-minutes.ts';

const T0 = Date.UTC(2026, 2, 10);
const END = T0 + 2 * HOUR_MS;
const MONITORS = Array.from({ length: 30 }, (_, i) => `m-${i}`);
const EVERY = {
  group: null,
  labels: {},
  verdict: null,
  states: null,
  enabled: null,
  owner: null,
  text: null,
  among: null,
};
/** In the order of `jsonb`. */
const FIGURE = { 'a\t"b"\n\\': { n: 1, max: 0.1, min: 0.1, sum: 0.1, unit: 'µs\n' } };

/** As an earlier release left them. */
const AS_ROWS = `
  insert into rollup_minute (monitor, at, region, up, down, abstain, slow, failures, total_us, buckets, counts, measurements)
  select * from ${REGION_MINUTES};
  insert into verdict_minute select * from ${VERDICT_MINUTES};
  update rollup_due set sheet = null;
  delete from minute_sheet`;

const [{ database: inRows }, { database: onSheets }] = [await testStore(), await testStore()];

function store(database: Database, minute: number, monitors = MONITORS, seed = minute) {
  const minutes = monitors.map((monitor, i) => ({
    monitor,
    at: new Date(T0 + minute * MINUTE_MS),
    verdicts: { up: seed, degraded: i, partial: 2, down: 3, unknown: 4 },
    regions: ['eu', 'us'].slice(0, (seed + i) % 3).map((region) => ({
      ...{ region, up: 301, down: 1, abstain: 2, slow: 3, totalUs: 2 ** 33 + seed + i },
      ...(i % 5 === 4
        ? { buckets: [], counts: [] }
        : { buckets: [200, 201 + seed], counts: [300, 1] }),
      failures: i % 2 === 0 ? null : { read_timeout: 1 },
      measurements: i === 1 ? FIGURE : null,
    })),
  }));
  return database.transaction((tx) => storeMinutes(tx, minutes));
}

async function answers(database: Database): Promise<string[][]> {
  const of = { grid: gridOf(END, [HOUR_MS, DAY_MS]), excluded: [] };
  const limits = MONITORS.map((monitor) => ({ monitor, bucket: 220 }));
  const history = async (level: 'minute' | 'hour') => {
    const { regions, verdicts } = await readRows(database, {
      monitor: 'm-1',
      level,
      fromMs: T0,
      toMs: END,
    });
    return [...regions, ...verdicts];
  };
  return [
    await history('minute'),
    await history('hour'),
    await selectVerdictSums(database, MONITORS, of),
    await selectAnswerSums(database, limits, of),
    await selectSlowMonitors(database, limits, T0, T0 + 10 * MINUTE_MS),
    (await database.query(`select * from ${REGION_MINUTES}`)).rows,
    (await database.query(`select * from ${VERDICT_MINUTES}`)).rows,
    await selectResponseTimes(database, MONITORS, END),
    (await selectMonitorRows(database, EVERY)).flatMap(({ latencyUs }) => latencyUs ?? []),
    (await selectMinuteLatencies(database, new Map(MONITORS.map((id) => [id, T0 + 1])), END))(
      'm-1',
    ),
  ].map((rows) => [...rows].map((row) => JSON.stringify(row)).toSorted());
}

async function afterBoth(step: (database: Database) => Promise<unknown>) {
  await Promise.all([inRows, onSheets].map(step));
  const expected = await answers(inRows);
  expect(expected).not.toContainEqual([]);
  expect(await answers(onSheets)).toEqual(expected);
  const count = async (table: string) => (await onSheets.query(`select from ${table}`)).rowCount;
  return {
    sheets: await count('minute_sheet'),
    blocks: await count('rollup_block'),
  };
}

test('open, corrected, rolled up and opened again', async () => {
  const fill = async (database: Database) => {
    await ensurePartitionsBetween(database, T0 / DAY_MS, T0 / DAY_MS);
    for (const id of MONITORS) await insertMonitor(database, id);
    await database.query(
      "insert into monitor_state (monitor, state, last_round_at) select id, '{}', $1 from monitor",
      [new Date(END)],
    );
    for (const minute of [0, 1, 59, 60, 119]) await store(database, minute);
    if (database === onSheets) return;
    await database.query(AS_ROWS);
    await convertMinutes(database);
    expect(await hasMinuteRows(database)).toBe(false);
  };
  const correct = (seed: number) => (database: Database) => store(database, 1, ['m-1'], seed);
  const rollUpTo = (atMs: number) => (database: Database) =>
    rollUpCoarse(database, atMs, FULL_SPEED);

  expect(await afterBoth(fill)).toEqual({ sheets: 10, blocks: 0 });
  expect(await afterBoth(correct(5))).toEqual({ sheets: 10, blocks: 0 });
  expect(await afterBoth(rollUpTo(END + HOUR_MS))).toEqual({ sheets: 4, blocks: 30 });
  expect(await afterBoth(correct(8))).toEqual({ sheets: 7, blocks: 29 });
  expect(await afterBoth(rollUpTo(END + 2 * HOUR_MS))).toEqual({ sheets: 0, blocks: 60 });
});
