import { expect, onTestFinished, test } from 'vitest';
import { openListener } from '../../../src/platform/leases/listener.ts';
import { testStore } from '../../support/database.ts';
import { startPostgresProxy } from '../../support/postgres-proxy.ts';

const store = await testStore();

test('a connection that falls silent while it subscribes is given up', async () => {
  const proxy = await startPostgresProxy(store.url);
  onTestFinished(() => proxy.close());
  proxy.forgetAt('listen ');
  const handlers = { onNotice: () => undefined, onLost: () => undefined };
  await expect(openListener(proxy.url, handlers)).rejects.toMatchObject({
    code: 'postgres.unavailable',
  });
});
