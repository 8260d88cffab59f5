/** A real Open Policy Agent decides by `gate.rego` as the built-in rules do. */
// @module-tag scenario
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import {
  DEFAULT_STAGES,
  bucketOf,
  histogramFrom,
  type ChangedMonitor,
} from '@trustmonitor/alerting';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  judgeFacts,
  type Judged,
} from '../../packages/coordinator/src/publishing/deploy-gate/policy.ts';
import { weighRequests } from '../../packages/coordinator/src/publishing/deploy-gate/requests.ts';
import { isLongRun } from '../support/long-run.ts';
import { HEALTHY } from './support/verdicts.ts';

const POLICY = join(import.meta.dirname, '../../deploy/policy');

/** Mostly the first, so that one fault at a time decides. */
const mostly = <const T>(usual: T, ...others: T[]) =>
  fc.oneof(
    { arbitrary: fc.constant(usual), weight: 7 },
    { arbitrary: fc.constantFrom(...others), weight: 1 },
  );
const some = mostly<number>(0, 1, 2, 4, 15, 30, 400);

const stepOf = (stage: string) =>
  fc
    .record({
      served: fc.constantFrom(0, 5, 29, 30, 99, 300, 3_000),
      errors: some,
      refused: some,
      abandoned: some,
      unknown: some,
      passedOver: some,
      slow: some,
      us: mostly<number>(80_000, 90_000, 400_000, 0),
      boundsUs: mostly<number[] | null>(null, [0, 500_000]),
      slowestUs: mostly<number | null>(null, 1_000_000, 3_000_000),
    })
    .map(({ served, refused, slow, us, ...row }) => {
      const quick = served + refused + row.errors + row.abandoned + row.unknown;
      const latencies = [
        [bucketOf(us), quick],
        [bucketOf(4e6), slow],
      ] as const;
      return {
        ...row,
        ...histogramFrom(new Map(latencies.filter(([, count]) => us > 0 && count > 0))),
        ...{ stage, at: new Date(0), unread: 0, totalUs: 0, saturationPpm: null, steps: 1 },
        requests: quick + slow,
        clientErrors: refused + row.abandoned,
      };
    });

const OBJECTIVE = {
  objective: 'paid',
  sli: 'availability',
  budgetLeftPpm: 400_000,
  burnRateMilli: 900,
  burnWindowMs: 1,
} as const;
const LATENCY = { samples: 40, windowMs: 30_000, widened: false };

const FAILED_CHECKS = fc
  .record({
    monitor: fc.constant('shop'),
    reason: fc.constant('expected 42'),
    failed: fc.constant(2),
    checks: fc.constant(20),
    before: fc.constantFrom([0, 0], [0, 100], [1, 100], [9, 100]),
    byChancePpm: fc.constantFrom(500, 501, 10_000, 10_001),
  })
  .map(({ before: [failedBefore = 0, checksBefore = 0], byChancePpm, ...rest }) => ({
    ...rest,
    failedBefore,
    checksBefore,
    byChancePpm: checksBefore === 0 ? 1e6 : byChancePpm,
  }));

const question = fc.record({
  rows: fc.tuple(stepOf('canary'), stepOf('stable')),
  isDue: mostly(true, false),
  checks: fc.record({
    count: fc.constant(20),
    failures: fc.oneof(
      { arbitrary: fc.constant([]), weight: 4 },
      fc.array(FAILED_CHECKS, { maxLength: 2 }),
    ),
    intermittent: mostly<string[]>([], ['shop']),
    changed: mostly<ChangedMonitor[]>([], [{ monitor: 'shop', change: 'paused' }]),
  }),
  stage: fc.constantFrom('canary', 'canary', null),
  gap: mostly<string | null>(null, 'the log is gone'),
  trafficAlerts: mostly<string[]>([], ['shop']),
  limits: fc.record({
    maxErrorsPpm: fc.constantFrom(10_000, 50_000, 0, null),
    maxP99Us: mostly<number | null>(1_000_000, null),
    maxOpenIncidents: mostly(0, 1),
  }),
  facts: mostly<Partial<typeof HEALTHY>>(
    { objectives: [OBJECTIVE] },
    { incidentsHeld: true },
    ...[null, 3_000_000].map((p99Us) => ({ latency: { ...LATENCY, p99Us } })),
    ...[null, 0].map((budgetLeftPpm) => ({ objectives: [{ ...OBJECTIVE, budgetLeftPpm }] })),
    ...[null, 9_000].map((burnRateMilli) => ({ objectives: [{ ...OBJECTIVE, burnRateMilli }] })),
    { monitors: [{ ...HEALTHY.monitors[0]!, verdict: 'down' }] },
  ),
});

/** The outcome, and the subjects of the reasons, by which the exit code goes. */
const summarise = ({ judgement: { outcome, reasons } }: Judged) => [
  outcome,
  new Set(reasons.map((one) => one.split('.')[0])),
];

describe.skipIf(because('OPA is not installed', spawnSync('opa', ['version']).error !== undefined))(
  'gate.rego',
  () => {
    test('passes its own tests', () => {
      const { status, stdout, stderr } = spawnSync('opa', ['test', '--timeout=5m', POLICY], {
        encoding: 'utf8',
      });
      expect(status, stdout + stderr).toBe(0);
    });

    test('decides as the built-in rules do', async () => {
      const address = `127.0.0.1:${await freePort()}`;
      const args = [
        'run',
        '--server',
        '--skip-version-check',
        '--log-level=error',
        '--addr',
        address,
        join(POLICY, 'gate.rego'),
      ];
      const child = spawn('opa', args, { stdio: 'ignore' });
      const exited = once(child, 'exit');
      onTestFinished(async () => {
        child.kill('SIGKILL');
        await exited;
      });
      await until('OPA to listen', async () => (await fetch(`http://${address}/health`)).ok);
      const opa = { url: `http://${address}/v1/data/trustmonitor/gate`, token: null };
      const outcomes = new Set<string>();
      await fc.assert(
        fc.property(question, async ({ rows, stage, gap, isDue, limits, facts, ...unsigned }) => {
          const weighed = weighRequests(rows, {
            ...limits,
            stage,
            gap,
            watch: { isDue },
            windowMs: 10_000,
            toMs: 10_000,
          });
          const further = { users: { ...weighed, compared: weighed.traffic }, ...unsigned };
          const ask = (by: typeof opa | null) =>
            judgeFacts(
              { ...HEALTHY, ...facts },
              { ...DEFAULT_STAGES['canary']!, ...limits },
              by,
              further,
            );
          const [own, theirs] = [await ask(null), await ask(opa)];
          fc.pre(theirs.fault !== 'timeout');
          expect(summarise(theirs)).toEqual(summarise(own));
          outcomes.add(own.judgement.outcome);
        }),
        { numRuns: isLongRun ? 5_000 : 600 },
      );
      expect(outcomes.size).toBe(3);
    });
  },
);
