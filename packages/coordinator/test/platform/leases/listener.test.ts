import { startFaultProxy } from '@trustmonitor/testkit/faults';
import { until } from '@trustmonitor/testkit/until';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { openListener } from '../../../src/platform/leases/listener.ts';
import { PeerNotifications } from '../../../src/platform/leases/peer-notifications.ts';
import { notify } from '../../../src/platform/store/notifications.ts';
import { testStore } from '../../support/database.ts';
import { startPostgresProxy } from '../../support/postgres-proxy.ts';
import { SignalRelay } from '../../../src/platform/leases/signal-relay.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const store = await testStore();

test('a connection that falls silent while it subscribes is given up', async () => {
  const proxy = await startPostgresProxy(store.url);
  onTestFinished(() => proxy.close());
  proxy.forgetAt('listen ');
  await expect(openListener(proxy, () => undefined)).rejects.toMatchObject({
    code: 'postgres.unavailable',
  });
});

test('behind a proxy that closes new connections, attempts do not multiply', async () => {
  const { hostname: host, port } = new URL(store.url);
  const proxy = await startFaultProxy({ host, port: Number(port) });
  onTestFinished(() => proxy.close());
  const heard: string[] = [];
  const hear = (payload: string) => void heard.push(payload);
  const peers = new PeerNotifications({
    calm: new Calm(),
    database: store.database,
    address: { url: proxy.through(store.url) },
    signals: new SignalRelay('me'),
    owned: () => new Map(),
    revisionOf: () => undefined,
    on: { monitor: hear, hasten: hear, lease: hear, alert: hear },
    log: pino({ level: 'silent' }),
  });
  await peers.start();
  onTestFinished(() => peers.stop());
  proxy.down();
  await until('three failed attempts', () => proxy.refused >= 3);
  proxy.up();
  await until('a notification', async () => {
    await notify(store.database, 'lease', 'back');
    return heard.includes('back');
  });
  expect(proxy.open).toBe(1);
});
