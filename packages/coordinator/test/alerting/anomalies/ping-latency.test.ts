/** Agents before 0.8.0 report how long `ping` ran, and later ones its round trip. */
import { randomBytes } from 'node:crypto';
import { restoredLatency, UNKNOWN_SHAPE } from '@trustmonitor/alerting';
import { anomalyPolicyOf, makeUuid7 } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { emptyObservation } from '../../../../probes/src/observation.ts';
import { AnomalyTracker } from '../../../src/alerting/anomalies/tracker.ts';
import { roundOf, scheduledMonitor } from '../../support/scheduled.ts';
import { resultOf } from '../../support/rows.ts';

test('only a longer round trip is an anomaly, and not another release of the agent', () => {
  const scheduled = scheduledMonitor('office');
  const tracker = new AnomalyTracker(new Map([['office', scheduled]]));
  let atMs = Date.parse('2026-01-07T12:00:00Z');
  const play = (rounds: number, totalUs: number, meanUs: number) => {
    for (let i = 0; i < rounds; i += 1, atMs += 60_000) {
      const id = makeUuid7(atMs, randomBytes(10));
      const up = resultOf({
        monitor: 'office',
        round: id,
        region: 'eu',
        agent: 'eu-1',
        outcome: 'up',
      });
      const icmp = { sent: 3, received: 3, minUs: meanUs, meanUs, maxUs: meanUs };
      const result = {
        ...up,
        check: scheduled.checkDigest,
        phases: { ...up.phases, totalUs },
        response: { ...emptyObservation(), icmp },
      };
      tracker.observe({
        results: [{ result, leaf: '', batch: '', index: 0, counted: true }],
        rounds: [
          { scheduled, effect: { type: 'round.closed', round: roundOf({ eu: 'up' }, { id }) } },
        ],
      });
    }
    return tracker.changes.take();
  };
  const stored = Array.from({ length: 30 }, (_, i) => ({
    atMs: atMs - (30 - i) * 60_000,
    region: 'eu',
    latencyUs: 430_000,
  }));
  const latency = restoredLatency(stored, anomalyPolicyOf(scheduled.definition), null);
  play(1, 430_000, 20_000);
  tracker.learn(scheduled, { latency, shape: UNKNOWN_SHAPE }, atMs);

  expect(play(400, 20_000, 20_000)).toEqual([]);
  expect(play(8, 430_000, 20_000)).toEqual([]);
  expect(play(8, 430_000, 430_000)).toMatchObject([{ kind: 'latency', end: null }]);
});
