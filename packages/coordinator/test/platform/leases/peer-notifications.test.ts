import { SHARD_COUNT } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { PeerNotifications } from '../../../src/platform/leases/peer-notifications.ts';
import { markMonitorsDeleted } from '../../../src/platform/store/monitors.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor } from '../../support/rows.ts';
import { SignalRelay } from '../../../src/platform/leases/signal-relay.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { database, url } = await testStore();

test('without a notification, a poll finds the monitors that are not loaded as they are stored', async () => {
  for (const id of ['current', 'new', 'edited', 'deleted', 'gone'])
    await insertMonitor(database, id);
  for (const id of ['paused', 'resting']) await insertMonitor(database, id, { enabled: false });
  await markMonitorsDeleted(database, ['deleted', 'gone']);
  const loaded = new Map(Object.entries({ current: 1, edited: 0, deleted: 1, paused: 0 }));
  const found = new Set<string>();
  const ignore = (): void => undefined;
  const peers = new PeerNotifications({
    calm: new Calm(),
    database,
    address: { url },
    signals: new SignalRelay('me'),
    owned: () => new Map(Array.from({ length: SHARD_COUNT }, (_, shard) => [shard, 1])),
    revisionOf: (id) => loaded.get(id),
    on: { monitor: (id) => void found.add(id), lease: ignore, alert: ignore, hasten: ignore },
    log: pino({ level: 'silent' }),
  });
  await peers.start();
  await peers.stop();
  expect(found).toEqual(new Set(['new', 'edited', 'deleted', 'paused']));
});
