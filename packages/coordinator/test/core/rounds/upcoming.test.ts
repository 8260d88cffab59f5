/** Healthy monitors' rounds open together, up to a second early, and their probes still start on their ticks. */
import { expect, test } from 'vitest';
import { isTick } from '../../../src/core/rounds/schedule.ts';
import { PacedFleet } from '../../support/paced-fleet.ts';

const MINUTE_MS = 60_000;
const OWN_SERVERS = { addressOf: (monitor: string) => `192.0.2.${monitor.slice('site'.length)}` };

function runMinute(count: number, intervalMs: number, options = {}) {
  const fleet = new PacedFleet({ regions: ['eu'], reply: () => 'up', ...options });
  fleet.add(count, () => ({ interval: `${intervalMs / 1_000}s`, timeout: '4s' }));
  fleet.run(2 * MINUTE_MS);
  const [{ turns }, sinceMs] = [fleet, fleet.nowMs];
  fleet.run(MINUTE_MS);
  const requests = fleet.requests.filter(({ atMs }) => atMs >= sinceMs);
  expect(requests).toHaveLength((count * MINUTE_MS) / intervalMs);
  expect(requests.filter(({ monitor: id, atMs }) => !isTick({ id, intervalMs }, atMs))).toEqual([]);
  return fleet.turns - turns;
}

test.each([
  ['one server', {}],
  ['a server each', OWN_SERVERS],
])('monitors of %s take one turn a second', (_name, options) => {
  expect(runMinute(200, 30_000, options)).toBeLessThanOrEqual(60);
});

test.each([
  ['at a short interval', 5_000, OWN_SERVERS],
  ['under a ceiling', 30_000, { ...OWN_SERVERS, ceiling: 1_000 }],
  ['on a server that another coordinator may ask to be spared', 30_000, { peer: () => undefined }],
])('rounds %s open when they are due', (_name, intervalMs, options) => {
  expect(runMinute(100, intervalMs, options)).toBeGreaterThan(150);
});
