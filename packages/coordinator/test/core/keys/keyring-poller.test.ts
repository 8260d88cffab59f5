import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { KeyRingPoller } from '../../../src/core/keys/keyring-poller.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

type Deps = ConstructorParameters<typeof KeyRingPoller>[0];

test('a poll that never returns does not stop the next ones', async () => {
  let polls = 0;
  const keyRings = {
    current: { ring: { version: 0 } },
    refresh: () => (++polls === 1 ? new Promise(() => undefined) : Promise.resolve()),
  };
  const reportKey = { refresh: () => undefined, state: () => ({ kid: 'key' }) };
  const log = pino({ level: 'silent' });
  const poller = new KeyRingPoller({
    calm: new Calm(),
    keyRings,
    reportKey,
    log,
  } as unknown as Deps);
  poller.start();
  onTestFinished(() => poller.stop());
  await expect.poll(() => polls).toBeGreaterThan(1);
});
