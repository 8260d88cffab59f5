/** Which incidents hold a burn rate alert, and what it says when it is sent. With a real database and a fake clock. */
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  completeSlo,
  type SloInput,
  type Verdict,
} from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { insertAlertEvents } from '../../../src/messages/alerts-table.ts';
import { burnFacts } from '../../../src/messages/facts.ts';
import type { SloMessage } from '../../../src/messages/kinds/slo.ts';
import { insertSilence } from '../../../src/notifying/routing/silences-table.ts';
import { readOpenBurns, withCurrentFigures } from '../../../src/alerting/slo/open-burns.ts';
import { upsertSlo } from '../../../src/alerting/slo/slos-table.ts';
import { SloWatch } from '../../../src/alerting/slo/watch.ts';
import { rollUp } from '../../../src/history/rollups/roll-up.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { insertResults } from '../../../src/platform/store/rounds/index.ts';
import { testStore } from '../../support/database.ts';
import { routerOverBoth } from '../../support/routers.ts';
import { insertMonitor, newId, resultOf, roundRow } from '../../support/rows.ts';
import { insertTimedRounds } from '../../support/timeline.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { database } = await testStore();
const T0 = Date.UTC(2026, 2, 10);
const MONITORS = ['legacy', 'search', 'cart'];
let now = T0;
const deps = {
  calm: new Calm(),
  database,
  clock: () => now,
  apiUrl: 'https://tm.example',
  onQueued: () => undefined,
  log: pino({ level: 'silent' }),
};
const [watch, router] = [new SloWatch(deps), routerOverBoth(deps)];

await ensurePartitionsBetween(database, T0 / DAY_MS - 1, T0 / DAY_MS + 2);
await database.query(`insert into channel (id, definition) values ('ops', $1)`, [
  { id: 'ops', type: 'webhook', url: `http://127.0.0.1:${await closedPort()}/` },
]);
await database.query(`insert into routing (definition) values ('{"groupIntervalMs": 0}')`);
for (const id of MONITORS) await insertMonitor(database, id);
await database.query('update monitor set created_at = $1', [new Date(T0)]);

async function insertSlo(id: string, monitors: string[], level: Partial<SloInput>) {
  const input = { id, name: id, selector: { monitors }, alerts: [{ notify: 'ops' }], ...level };
  await upsertSlo(database, { definition: completeSlo(input as SloInput), owner: null });
}

const silence = (monitor: string, forMs: number) =>
  insertSilence(database, {
    claim: null,
    match: { monitors: [monitor] },
    startsAt: new Date(now),
    endsAt: new Date(now + forMs),
    reason: 'known',
    createdBy: 'a test',
  });

/** As the router and the evaluation each see it. Its monitor is silenced, so its message is never read. */
async function openIncident(monitor: string): Promise<void> {
  const id = newId(now);
  await database.query(
    `insert into incident (id, monitor, kind, verdict, summary, opened_at) values ($1, $2, 'down', 'down', '{}', $3)`,
    [id, monitor, new Date(now)],
  );
  const own = { id: monitor, group: null, labels: {} };
  const { subject: _subject, ...common } = burnFacts({
    slo: id,
    sli: '',
    severity: 'critical',
    monitor: own,
    about: [],
    settleMs: 0,
    alerts: null,
  });
  const facts = { ...common, key: id, kind: 'incident', verdict: 'down' } as const;
  const message = { type: 'incident.opened', summary: `${monitor} is down` } as never;
  await insertAlertEvents(database, [{ step: 'opened', facts, message }]);
}

/** `legacy` is always down, and every answer of `search` is slow. Returns the burn alerts that were sent. */
async function pass(minutes: number, cart: (round: number) => Verdict = () => 'up') {
  const starts = Array.from({ length: 2 * minutes }, (_, i) => now + i * 30_000);
  for (const monitor of MONITORS) {
    const rounds = starts.map((at, i) => {
      const verdict = monitor === 'cart' ? cart(i) : monitor === 'legacy' ? 'down' : 'up';
      return roundRow({ id: newId(at), monitor, verdict, votes: [], openedAtMs: at });
    });
    await insertTimedRounds(database, rounds);
    if (monitor !== 'search') continue;
    const results = rounds.map(({ id }) => {
      const fast = resultOf({ monitor, round: id, outcome: 'up', failure: null });
      const result = { ...fast, phases: { ...fast.phases, totalUs: 300_000 } };
      return { result, leaf: JSON.stringify(result), batch: 'ab', index: 0, counted: true };
    });
    await insertResults(database, results);
  }
  now += minutes * MINUTE_MS;
  await rollUp(database, { rawDays: 14, minuteDays: 7 }, now);
  await watch.run();
  while (await router.look()) continue;
  const { rows } = await database.query<{ payload: SloMessage }>(
    'delete from outbox returning payload',
  );
  return rows.map(({ payload }) => payload).filter(({ type }) => type === 'slo.burning');
}

test('an incident holds a burn alert only while it accounts for the burn, and a late alert has current figures', async () => {
  const latency = { threshold: '100ms', target: 99.9 };
  await insertSlo('speed', ['legacy', 'search'], { target: 50, latency });
  await insertSlo('shop', ['legacy', 'cart'], { target: 99.9 });
  await silence('legacy', DAY_MS);
  await silence('search', 15 * MINUTE_MS);
  await openIncident('legacy');
  expect(await pass(10)).toEqual([]);

  // The failures of `legacy` are no slow answers. One bad round of `cart` would start no alert.
  const [speed, ...more] = await pass(10, (round) => (round === 15 ? 'down' : 'up'));
  expect(more).toEqual([]);
  expect(speed).toMatchObject({
    slo: 'speed',
    since: new Date(T0 + 10 * MINUTE_MS).toISOString(),
    burn: { shortRate: 1_000 },
    budget: { spentMs: 19 * MINUTE_MS },
  });
  expect(speed?.summary).toMatch(/at 1000x .*; 67\.4 minutes are left, enough for 33\.7 minutes$/);
  const betweenEvaluations = withCurrentFigures(
    speed!,
    await readOpenBurns(database),
    now + 30_000,
  );
  expect(betweenEvaluations.summary).toMatch(/; 66\.4 minutes are left, enough for 33\.2 minutes$/);

  expect(await pass(HOUR_MS / MINUTE_MS)).toEqual([]);
  expect(await pass(5, () => 'down')).toMatchObject([{ slo: 'shop', sli: 'availability' }]);
});
