/** A suite of test runs stays within a server's learned limit, and neither causes a page nor holds one up. */
import { expect, test } from 'vitest';
import { limitRate, PacedFleet } from '../../support/paced-fleet.ts';
import { monitorOf } from '../../support/scheduled.ts';

const MINUTE_MS = 60_000;
const POLL_MS = 25;
const { check } = monitorOf('preview', { url: 'https://192.0.2.1/preview' });

function host(sites: number, perSecond: number) {
  const limited = limitRate(perSecond, 2);
  const broken = new Set<string>();
  const reply = (monitor: string, atMs: number) =>
    limited(monitor, atMs) === 'busy' || broken.has(monitor) ? 'busy' : 'up';
  const fleet = new PacedFleet({ regions: ['eu'], reply });
  fleet.add(sites);
  fleet.run(5 * MINUTE_MS);

  /** Sends a request whenever the pacer allows, and returns the replies. */
  function runSuite(forMs: number) {
    const replies = [];
    let waitedMs = 0;
    const endMs = fleet.nowMs + forMs;
    while (fleet.nowMs < endMs) {
      const isAdmitted = fleet.scheduler.pacer.admitTest(check, waitedMs, fleet.nowMs);
      if (isAdmitted) replies.push(reply('preview', fleet.nowMs));
      waitedMs = isAdmitted ? 0 : waitedMs + POLL_MS;
      fleet.run(POLL_MS);
    }
    return replies;
  }
  return { fleet, broken, runSuite };
}

test('test runs get up to half of a learned rate, and are seldom refused', () => {
  const { fleet, runSuite } = host(100, 5);
  const { perSecond } = fleet.scheduler.pacer.readRate('site1', fleet.nowMs)!;
  const replies = runSuite(MINUTE_MS);
  expect(replies.length).toBeGreaterThan(30);
  expect(replies.length).toBeLessThanOrEqual(perSecond * 30 + 1);
  expect(replies.filter((one) => one === 'busy').length).toBeLessThan(replies.length / 10);
  expect(fleet.failures).toEqual([]);
});

test.each([1, 20])('a suite that meets an unknown limit fails none of %i monitors', (sites) => {
  const { fleet, runSuite } = host(sites, 5);
  expect(runSuite(3 * MINUTE_MS)).toContain('busy');
  expect(fleet.failures).toEqual([]);
});

test.each([1, 20, 100])('one of %i sites that fails during a suite pages in time', (sites) => {
  const pageAfterMs = (isTested: boolean): number => {
    const { fleet, broken, runSuite } = host(sites, sites === 100 ? 5 : 1_000);
    broken.add('site0');
    const brokenAtMs = fleet.nowMs;
    if (isTested) runSuite(2 * MINUTE_MS);
    else fleet.run(2 * MINUTE_MS);
    return fleet.opened[0]!.atMs - brokenAtMs;
  };
  // A 503 that follows our own requests is repeated after two seconds of silence.
  expect(pageAfterMs(true)).toBeLessThanOrEqual(pageAfterMs(false) + 2_500);
});
