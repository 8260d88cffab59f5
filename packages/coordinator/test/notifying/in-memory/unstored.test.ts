/** How the messages that went past the outbox join it. */
import { randomUUID } from 'node:crypto';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { claimOutbox, selectPassers } from '../../../src/recipients/channels/outbox-table.ts';
import { enqueue } from '../../../src/notifying/delivery/enqueue.ts';
import { MemoryOutbox } from '../../../src/notifying/in-memory/memory-outbox.ts';
import { upsertPages } from '../../../src/notifying/in-memory/unstored-table.ts';
import { Unstored } from '../../../src/notifying/in-memory/unstored.ts';
import { deleteDoubt } from '../../../src/notifying/repair/repair-table.ts';
import { SentPages } from '../../../src/notifying/repair/sent-pages.ts';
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

test('a page that waits for a peer is dropped when the peer has sent its recovery there', () => {
  const store = { findAlert: () => ({}), isUnrecorded: () => false };
  const outbox = new MemoryOutbox({ store } as never);
  const message = incidentMessage({ incident, at: '2000-01-01T00:00:00.000Z' });
  const item = { alert: incident, step: 'opened', news: 1 } as const;
  outbox.add([{ channel: 'ops', alerts: [{ item, message }] }] as never, {} as never);
  outbox.note({ ...recovery, id: randomUUID(), channel: 'other' });
  expect(outbox.isSettled).toBe(false);
  outbox.note({ ...recovery, id: randomUUID(), channel: 'ops' });
  expect(outbox.isSettled).toBe(true);
});

test.for([
  ['waits for a page that a peer has on its way', 'ops', 60_000, false],
  ['sends it when the peer has had its time', 'ops', 0, true],
  ['does not wait for a page to another channel', 'other', 60_000, true],
] as const)('the first coordinator %s', async ([, peersChannel, waitMs, isSent]) => {
  const facts = { kind: 'incident', key: incident, monitor: null };
  const store = { findAlert: () => ({ facts }), isUnrecorded: () => false };
  const snapshot = () => ({ routing: { channels: [], people: [] } });
  const outbox = new MemoryOutbox({ store, snapshot, clock: Date.now } as never);
  const message = incidentMessage({ incident });
  const alerts = [{ item: { alert: incident, step: 'opened' }, message }];
  outbox.add([{ channel: 'ops', alerts }] as never, { channels: new Map() } as never);
  const marks = [`${peersChannel} ${incident} opened 1`];
  outbox.note({ ...recovery, id: randomUUID(), channel: peersChannel, marks, deliveredAtMs: null });
  await outbox.sendDue({ isFirst: true, waitMs }, 'the database cannot be written');
  expect(outbox.isSettled).toBe(isSent);
});

test('the recovery of an unrecorded outage also ends an incident that paged after the last copy', () => {
  const sent = new SentPages();
  const payload = incidentMessage({ incident });
  sent.note({ id: randomUUID(), channel: 'ops', payload, outcome: 'delivered', sentAtMs: earlier });
  const store = { findAlert: () => ({}), isUnrecorded: () => true };
  const outbox = new MemoryOutbox({ store, sent } as never);
  const message = incidentMessage({ incident: newId(later), type: 'incident.resolved' });
  const alerts = [{ item: { alert: 'outage', step: 'resolved' }, message }];
  const deliver = (...marks: string[]) =>
    outbox.note({ ...recovery, id: randomUUID(), channel: 'none', marks });
  outbox.add(['ops', 'other'].map((channel) => ({ channel, alerts })) as never, {} as never);
  deliver('ops outage resolved 1', 'other outage resolved 1');
  expect(outbox.isSettled).toBe(false);
  deliver(`ops ${incident} resolved 1`);
  expect(outbox.isSettled).toBe(true);
});
