import { expect, test } from 'vitest';
import { Scheduler } from '../../../src/core/rounds/scheduler.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { scheduledMonitor, T0 } from '../../support/scheduled.ts';

test.each([
  ['is up in a large network waits for the next step', 50, 'up', 50],
  ['is not up does not wait', 50, 'degraded', 1],
  ['is up in a small network does not wait', 1, 'up', 1],
] as const)('the tick of a monitor that %s', (_, size, verdict, afterMs) => {
  const scheduler = new Scheduler(new SecretBox(Buffer.alloc(32)));
  const all = Array.from({ length: size }, (_, i) =>
    scheduledMonitor(`m${i}`, { interval: '1s', timeout: '1s' }),
  );
  for (const one of all) {
    scheduler.watch({ ...one, sealedSecrets: {}, state: null, lastRoundAt: null } as never, T0);
  }
  for (const { definition, state, attempts } of all) {
    scheduler.adopt(definition.id, { state: { ...state, verdict }, nextTickAt: T0 + 1, attempts });
  }
  expect(scheduler.nextDueAt).toBe(T0 + afterMs);
});
