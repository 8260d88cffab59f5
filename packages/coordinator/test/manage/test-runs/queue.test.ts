import { setImmediate as settle } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Pacer } from '../../../src/core/rounds/pacing/pacer.ts';
import { TestRunQueue } from '../../../src/manage/test-runs/queue.ts';
import { monitorOf } from '../../support/scheduled.ts';

const { check: browser } = monitorOf('buy', { type: 'browser', interval: '5m', timeout: '1m' });
const { check: http } = monitorOf('home', {});

test('test runs take the browsers one at a time, and no other check waits for that', async () => {
  const queue = new TestRunQueue({ loop: { monitors: { pacer: new Pacer() } }, clock: Date.now });
  const first = await queue.holdBrowser(browser);
  const second = queue.holdBrowser(browser);
  expect(await queue.holdBrowser(http)).toBeNull();
  expect(await Promise.race([second, settle('waits')])).toBe('waits');
  first![Symbol.dispose]();
  expect(await second).not.toBeNull();
});
