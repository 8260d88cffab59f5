/** A router that has stood still. */
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { insertAlertEvents } from '../../../src/messages/alerts-table.ts';
import { incidentFacts } from '../../../src/messages/facts.ts';
import { upsertRouting } from '../../../src/messages/routing-table.ts';
import { testStore } from '../../support/database.ts';
import { incidentMessage } from '../../support/messages.ts';
import { routerOver } from '../../support/routers.ts';
import { insertMonitor, newId } from '../../support/rows.ts';
import { monitorOf } from '../../support/scheduled.ts';

const { database } = await testStore();
await database.query('insert into channel (id, definition) values ($1, $2)', [
  'ada',
  { id: 'ada', type: 'webhook' },
]);
await upsertRouting(database, { groupIntervalMs: 0, notify: ['ada'] });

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
