/** A coordinator that takes minutes to listen, as on a starved machine or during a migration. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { terminalOn } from '../../../cli-base/src/output/terminal.ts';
import type { Chores } from '../../src/stack/chores/open.ts';
import { waitUntilReady } from '../../src/stack/coordinator.ts';
import { stepsOn } from '../../src/stack/steps.ts';
import { CapturedStream } from '../../../cli/test/support/harness.ts';

const MINUTE_MS = 60_000;
const SILENT_MINUTES = 30;
const REPLICA = { name: 'coordinator', http: { host: '127.0.0.1', port: 8080 } };

test('a slow start is waited for, and is reported each minute until it ends', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  let minutes = 0;
  const chores: Pick<Chores, 'waitUntilReady' | 'isOwnCoordinator'> = {
    waitUntilReady() {
      if (minutes === SILENT_MINUTES) return Promise.resolve({ status: 'ok', checks: [] });
      minutes += 1;
      vi.advanceTimersByTime(MINUTE_MS);
      return Promise.resolve(null);
    },
    isOwnCoordinator: () => Promise.resolve(true),
  };
  const output = new CapturedStream();
  const { step, note } = stepsOn(terminalOn(output, output, {}), new AbortController().signal);

  await step('coordinator', async () => {
    await waitUntilReady(REPLICA, chores as Chores, note);
    return { value: null, summary: 'ready' };
  });
  vi.advanceTimersByTime(MINUTE_MS);

  const eachMinute = [
    'still waiting: coordinator',
    'the coordinator is still starting; its log is logs/coordinator.log in the data folder',
  ];
  expect(output.text.trim().split(/\n */)).toEqual([
    ...Array.from({ length: SILENT_MINUTES }, () => eachMinute).flat(),
    expect.stringMatching(/^✓ coordinator +ready$/),
  ]);
});
