/** How the messages that went past the outbox join it. */
import { randomUUID } from 'node:crypto';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { claimOutbox, selectPassers } from '../../../src/recipients/channels/outbox-table.ts';
import { enqueue } from '../../../src/notifying/delivery/enqueue.ts';
import { upsertPages } from '../../../src/notifying/in-memory/unstored-table.ts';
import { Unstored } from '../../../src/notifying/in-memory/unstored.ts';
import { deleteDoubt } from '../../../src/notifying/repair/repair-table.ts';
import { insertIncidents } from '../../../src/platform/store/incidents.ts';
import { testStore } from '../../support/database.ts';
import { incidentMessage } from '../../support/messages.ts';
import { incidentRow, insertMonitor, newId } from '../../support/rows.ts';

const { database } = await testStore();
const incident = newId(Date.now());
const [earlier, later] = [Date.now() - 3_600_000, Date.now() + 3_600_000];
const recovery = {
  type: 'page' as const,
  payload: incidentMessage({ incident, type: 'incident.resolved' }),
  keys: [incident],
  marks: [],
  notices: [],
  isOver: true,
  atMs: later,
  deliveredAtMs: later,
};

test.for([
  ['its-recovery', {}, [incident]],
  ['an-undelivered-one', { deliveredAtMs: null }, []],
  ['an-earlier-one', { atMs: earlier }, []],
  ['another-channel', { channel: 'other' }, []],
  ['another-incident', { payload: incidentMessage({ incident: newId(later) }) }, []],
] as const)(
  'a queued page is superseded only by a later message that has arrived: %s',
  async ([channel, changes, keys]) => {
    await enqueue(database, [channel], incidentMessage({ incident }));
    await upsertPages(database, [{ ...recovery, id: randomUUID(), channel, ...changes }]);
    const passers = await selectPassers(database, (await claimOutbox(database, channel, 60))!);
    expect(passers.flatMap((one) => (one.hasArrived ? one.keys : []))).toEqual(keys);
  },
);

test('an unsent page of a lost incident is owed a recovery', async () => {
  const [lost, kept] = [newId(earlier), newId(earlier)];
  await insertMonitor(database, 'shop');
  await insertIncidents(database, [incidentRow({ id: kept, monitor: 'shop' })]);
  const unstored = new Unstored();
  for (const id of [lost, kept]) {
    const payload = incidentMessage({ incident: id });
    unstored.pages.set(id, { ...recovery, id, channel: 'ops', payload, deliveredAtMs: null });
  }
  await unstored.store({ database, clock: Date.now, apiUrl: '', log: pino({ level: 'silent' }) });
  expect(await deleteDoubt(database, lost)).toEqual([{ channel: 'ops', isRecovery: false }]);
  expect(await deleteDoubt(database, kept)).toBeNull();
});
