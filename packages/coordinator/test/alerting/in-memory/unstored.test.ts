/** How the messages that went past the outbox join it. */
import { randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { claimOutbox, selectPassers } from '../../../src/alerting/channels/outbox-table.ts';
import { enqueue } from '../../../src/alerting/delivery/enqueue.ts';
import { upsertPages } from '../../../src/alerting/in-memory/unstored-table.ts';
import { testStore } from '../../support/database.ts';
import { incidentMessage } from '../../support/messages.ts';
import { newId } from '../../support/rows.ts';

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
