/** A router that has stood still. */
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { insertAlertEvents } from '../../../src/alerting/messages/alerts-table.ts';
import { incidentFacts } from '../../../src/alerting/messages/facts.ts';
import { upsertRouting } from '../../../src/alerting/messages/routing-table.ts';
import { testStore } from '../../support/database.ts';
import { incidentMessage } from '../../support/messages.ts';
import { routerOver } from '../../support/routers.ts';
import { insertMonitor, newId } from '../../support/rows.ts';
import { monitorOf } from '../../support/scheduled.ts';

const { database } = await testStore();
for (const id of ['ada', 'ben'])
  await database.query('insert into channel (id, definition) values ($1, $2)', [
    id,
    { id, type: 'webhook' },
  ]);
const escalate = [{ afterMs: 60_000, notify: ['ben'] }];
await upsertRouting(database, { groupIntervalMs: 0, notify: ['ada'], escalate }, []);

test('a reply that came meanwhile is read before the next step', async () => {
  await insertMonitor(database, 'shop');
  let nowMs = Date.now();
  const id = newId(nowMs);
  const facts = incidentFacts(monitorOf('shop'), { id, verdict: 'down', regionsDown: [] });
  const message = incidentMessage({ incident: id });
  const router = routerOver('PostgreSQL', {
    database,
    apiUrl: '',
    clock: () => nowMs,
    log: pino({ enabled: false }),
    onQueued: () => undefined,
    // Before the first turn, no alert is there to answer.
    takeAnswers: () => insertAlertEvents(database, [{ step: 'acknowledged', facts, message }]),
  });
  await router.look();
  await insertAlertEvents(database, [{ step: 'opened', facts, message }]);
  await router.look();
  nowMs += 100_000;
  await router.look();
  const { rows } = await database.query(
    "select channel, payload ->> 'type' as type from outbox order by number",
  );
  expect(rows).toEqual([
    { channel: 'ada', type: 'incident.opened' },
    { channel: 'ada', type: 'incident.acknowledged' },
  ]);
});

test('a turn routes nothing if memory took over while it waited for the database', async () => {
  await insertMonitor(database, 'wiki');
  const id = newId(Date.now());
  const facts = incidentFacts(monitorOf('wiki'), { id, verdict: 'down', regionsDown: [] });
  const message = incidentMessage({ incident: id });
  await insertAlertEvents(database, [{ step: 'opened', facts, message }]);
  let isBehind = true;
  const router = routerOver('PostgreSQL', {
    database,
    apiUrl: '',
    clock: () => Date.now() + 200_000,
    log: pino({ enabled: false }),
    onQueued: () => undefined,
    isBehind: () => isBehind,
  });
  const listPaged = async () =>
    (await database.query('select channel from outbox where payload::text like $1', [`%${id}%`]))
      .rows;
  await expect(router.look()).rejects.toThrow('routed in memory');
  expect(await listPaged()).toEqual([]);
  isBehind = false;
  await router.look();
  expect(await listPaged()).toEqual([{ channel: 'ada' }]);
});
