/** Signals take two ways, leave only with their commit, and count once. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { SignalRelay } from '../../../src/platform/leases/signal-relay.ts';
import { notify, type Signal } from '../../../src/platform/store/notifications.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor } from '../../support/rows.ts';

const store = await testStore();
const CHECK = { channel: 'hasten', payload: 'shop' } as const;

test('the signals of statements and triggers leave once, after their commit', async () => {
  const sent: Signal[] = [];
  const database = await store.open({ poolSize: 1, onSignals: (all) => sent.push(...all) });
  const undone = database.transaction(async (tx) => {
    await notify(tx, 'hasten', 'undone');
    throw new Error('rolled back');
  });
  await expect(undone).rejects.toThrow('rolled back');
  await database.transaction(async (tx) => {
    await tx.query('set local client_min_messages = error');
    for (const _ of [1, 2]) await notify(tx, 'hasten', 'shop');
    expect(sent).toEqual([]);
  });
  await notify(database, 'alert', '');
  expect(sent.splice(0)).toEqual([CHECK, { channel: 'alert', payload: '' }]);
  await insertMonitor(database, 'written');
  expect(sent).toContainEqual({ channel: 'monitor', payload: 'written' });
});

/** A digit is a wait in seconds. */
test.each([
  ['database broker', 1],
  ['broker database', 1],
  ['broker broker', 2],
  ['database database broker broker', 2],
  ['database broker broker database', 2],
  ['database 3 broker', 2],
  ['database 1 database 1 database 3 broker', 4],
])('copies by %s count as %i', (ways, count) => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const [relay, taken] = [new SignalRelay('me'), vi.fn()];
  relay.deliverTo(taken);
  for (const way of ways.split(' ')) {
    if (way === 'database' || way === 'broker') relay.take(CHECK, way);
    else nowMs += 1_000 * Number(way);
  }
  expect(taken).toHaveBeenCalledTimes(count);
});
