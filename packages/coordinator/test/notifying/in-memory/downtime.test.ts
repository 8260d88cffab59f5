/** An outage that was seen in memory from second 10 to second 100 is added to what was stored around it. */
import type { Verdict } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { DowntimeWriter } from '../../../src/notifying/in-memory/downtime.ts';
import { insertRounds } from '../../../src/platform/store/rounds/index.ts';
import { insertChanges, type TimelineState } from '../../../src/platform/store/timeline.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor, newId, roundRow } from '../../support/rows.ts';

const { database } = await testStore();
const START_MS = Date.now();
const at = (second: number): number => START_MS + Math.round(second * 1_000);

/** Takes changes as in `0 up, 60 unwatched`. Each verdict gets a round. */
async function store(monitor: string, text: string): Promise<void> {
  for (const [second, state] of text.split(', ').map((one) => one.split(' '))) {
    const atMs = at(Number(second));
    await insertChanges(database, [{ monitor, atMs, state: state as TimelineState }]);
    if (state === 'paused' || state === 'unwatched') continue;
    await insertRounds(database, [
      roundRow({ id: newId(atMs), monitor, verdict: state as Verdict }),
    ]);
    await database.query(
      `insert into monitor_state (monitor, state, verdict, last_round_at, traced_at, stands_until)
       values ($1, '{}', $2, $3, $3, $4) on conflict (monitor) do update
       set last_round_at = $3, traced_at = $3, stands_until = $4`,
      [monitor, state, new Date(atMs), new Date(atMs + 60_000)],
    );
  }
}

let count = 0;
async function begin(stored: string) {
  const monitor = `m${++count}`;
  await insertMonitor(database, monitor);
  await store(monitor, stored);
  const writer = new DowntimeWriter(
    { database, log: pino({ level: 'silent' }) },
    new Set([{ monitor, fromMs: at(10), toMs: at(100) }]),
  );
  const runAndRead = async (): Promise<string> => {
    await writer.run();
    const { rows } = await database.query<{ text: string }>(
      `select string_agg((at_ms - $2) / 1000 || ' ' || state, ', ' order by at_ms) as text
         from timeline where monitor = $1`,
      [monitor, START_MS],
    );
    return rows[0]!.text;
  };
  return { monitor, runAndRead };
}

test.each([
  ['0 up, 60 unwatched, 200 up', '0 up, 10 down, 100 unwatched, 200 up'],
  ['0 up, 60 unwatched, 80 up', '0 up, 10 down, 80 up'],
  ['0 up, 30 unknown, 80 up', '0 up, 10 down, 80 up'],
  ['0 up, 50 paused', '0 up, 10 down, 50 paused'],
  ['0 up, 60 unwatched, 200 paused', '0 up, 10 down, 100 unwatched, 200 paused'],
  ['0 up, 5 paused', '0 up, 5 paused'],
])('%s becomes %s', async (stored, wanted) => {
  expect(await (await begin(stored)).runAndRead()).toBe(wanted);
});

test('it waits for the next stored round, which may end it', async () => {
  const { monitor, runAndRead } = await begin('0 up');
  expect(await runAndRead()).toBe('0 up');
  await store(monitor, '60 unwatched, 90 up');
  expect(await runAndRead()).toBe('0 up, 10 down, 90 up');
});

test('what another coordinator has recorded meanwhile stays, however many rounds it has', async () => {
  const { monitor, runAndRead } = await begin('0 up, 20 partial, 30 up');
  const later = Array.from({ length: 1_500 }, (_, i) => newId(at(31 + i / 100)));
  await insertRounds(
    database,
    later.map((id) => roundRow({ id, monitor, verdict: 'up' })),
  );
  expect(await runAndRead()).toBe('0 up, 10 down, 20 partial, 30 up');
});

test('a stop logs the downtime that is not stored', async () => {
  const lines: unknown[] = [];
  const log = pino({}, { write: (line) => lines.push(JSON.parse(line)) });
  const writer = new DowntimeWriter(
    { database, log },
    new Set([{ monitor: 'lost', fromMs: 0, toMs: 90_000 }]),
  );
  await writer.stop();
  expect(lines).toMatchObject([
    { monitor: 'lost', from: '1970-01-01T00:00:00.000Z', toAtLatest: '1970-01-01T00:01:30.000Z' },
  ]);
});
