/** DORA metrics: worked examples and properties. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { doraOf, type Deployed, type DoraInput, type Outage } from '../../src/index.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

const deployed = (id: string, atMs: number, changes: Partial<Deployed> = {}): Deployed => ({
  id,
  version: id,
  deployedAtMs: atMs,
  committedAtMs: null,
  outcome: 'succeeded',
  ...changes,
});
const outage = (id: string, fromMs: number, toMs: number | null): Outage => ({
  id,
  openedAtMs: fromMs,
  resolvedAtMs: toMs,
});
const dora = (changes: Partial<DoraInput>) =>
  doraOf({
    fromMs: 0,
    toMs: 10 * DAY,
    windowMs: HOUR,
    nowMs: 30 * DAY,
    deployments: [],
    incidents: [],
    ...changes,
  });

describe('the metrics', () => {
  test('a canary went live only if it was promoted', () => {
    const gated = { decisions: ['d'], committedAtMs: 0 };
    const deployments = [
      deployed('refused', DAY, { ...gated, outcome: 'rolled_back' }),
      deployed('killed', 2 * DAY, { ...gated, outcome: 'running' }),
      deployed('a', 3 * DAY, { version: 'killed', outcome: 'rolled_back' }),
      deployed('promoted', 4 * DAY, gated),
      deployed('b', 5 * DAY, { version: 'promoted', outcome: 'rolled_back' }),
    ];
    expect(dora({ deployments })).toMatchObject({
      deploymentFrequency: { n: 1 },
      leadTime: { n: 1, value: 4 * DAY },
      changeFailureRate: { n: 1, value: 1 },
      failures: [{ deployment: { id: 'promoted' } }],
    });
    expect(dora({ deployments: deployments.slice(0, 3) })).toMatchObject({
      deploymentFrequency: { n: 0, reason: 'no deployment of the period went live' },
      leadTime: { value: null },
      changeFailureRate: { value: null, reason: 'no deployment of the period went live' },
    });
  });

  test('a gated rollout whose command failed is a failed change that did not go live', () => {
    const deployments = [deployed('broken', DAY, { decisions: ['d'], outcome: 'failed' })];
    expect(dora({ deployments })).toMatchObject({
      deploymentFrequency: { n: 0 },
      changeFailureRate: { n: 1, value: 1 },
    });
  });

  test('a canary that was never promoted neither takes the incidents of the live version, nor gives it its own', () => {
    const canary = { decisions: ['d'], finishedAtMs: 15 * MINUTE, outcome: 'rolled_back' } as const;
    const deployments = [deployed('live', 0), deployed('refused', 10 * MINUTE, canary)];
    const own = { ...outage('own', 16 * MINUTE, 17 * MINUTE), beganAtMs: 14 * MINUTE };
    expect(dora({ deployments, incidents: [own] })).toMatchObject({
      changeFailureRate: { value: 0, n: 1 },
      failedDeploymentRecovery: { n: 0 },
      timeToRestore: { n: 1 },
    });
    expect(
      dora({ deployments, incidents: [outage('later', 30 * MINUTE, null)] }).failures,
    ).toMatchObject([{ deployment: { id: 'live' }, incident: { id: 'later' } }]);
    expect(dora({ deployments, nowMs: 30 * MINUTE }).changeFailureRate.reason).toMatch(
      /too recent/,
    );
  });

  test('a version that is rolled back later counts as one failed deployment', () => {
    const [version, outcome] = ['v2', 'rolled_back'] as const;
    const found = dora({
      deployments: [
        deployed('v1', 1 * DAY),
        deployed('a', 2 * DAY, { version, committedAtMs: 2 * DAY - HOUR }),
        deployed('b', 3 * DAY, { version, outcome }),
        deployed('c', 4 * DAY, { version, outcome }),
        // The version is deployed again, successfully.
        deployed('d', 5 * DAY, { version }),
        // Its deployment was never reported, so only this is known.
        deployed('e', 6 * DAY, { version: 'v3', outcome }),
      ],
      incidents: [outage('of a', 2 * DAY + MINUTE, 2 * DAY + 11 * MINUTE)],
    });
    expect(found.deploymentFrequency).toEqual({ value: 0.4, n: 4, reason: null });
    expect(found.leadTime).toEqual({ value: HOUR, n: 1, reason: null });
    expect(found.changeFailureRate).toEqual({ value: 2 / 4, n: 4, reason: null });
    expect(
      found.failures.map(({ deployment, incident }) => [
        ...[deployment.id, deployment.deployedAtMs, deployment.outcome, incident?.id],
      ]),
    ).toEqual([
      ['a', 2 * DAY, outcome, 'of a'],
      ['e', 6 * DAY, outcome, undefined],
    ]);
  });

  test('match a small worked example', () => {
    const found = dora({
      deployments: [
        deployed('before', -30 * MINUTE),
        deployed('a', 1 * DAY, { committedAtMs: 1 * DAY - 2 * HOUR }),
        // Replaced after ten minutes, so later incidents belong to the next deployment.
        deployed('b', 2 * DAY, { committedAtMs: 2 * DAY - 4 * HOUR }),
        deployed('c', 2 * DAY + 10 * MINUTE),
        deployed('d', 3 * DAY, { outcome: 'failed', committedAtMs: 0 }),
        deployed('e', 4 * DAY, { outcome: 'rolled_back', committedAtMs: 4 * DAY - 9 * HOUR }),
        deployed('after', 10 * DAY),
      ],
      incidents: [
        outage('of before', 20 * MINUTE, 25 * MINUTE),
        outage('too late for a', 1 * DAY + HOUR + 1, 1 * DAY + 3 * HOUR),
        outage('of c', 2 * DAY + 20 * MINUTE, 2 * DAY + 50 * MINUTE),
        outage('of c too', 2 * DAY + 55 * MINUTE, 2 * DAY + 65 * MINUTE),
        outage('at the moment of e', 4 * DAY, null),
        outage('of after', 10 * DAY + MINUTE, 10 * DAY + 2 * MINUTE),
      ],
    });
    // b, c, a and e came into service, in ten days.
    expect(found.deploymentFrequency).toEqual({ value: 0.4, n: 4, reason: null });
    expect(found.leadTime).toEqual({ value: 4 * HOUR, n: 3, reason: null });
    expect(found.changeFailureRate).toEqual({ value: 3 / 5, n: 5, reason: null });
    expect(found.failures.map(({ deployment, incident }) => [deployment.id, incident?.id])).toEqual(
      [
        ['c', 'of c'],
        ['d', undefined],
        ['e', 'at the moment of e'],
      ],
    );
    // 30 and 10 minutes; the third still lasts.
    expect(found.failedDeploymentRecovery).toEqual({ value: 20 * MINUTE, n: 2, reason: null });
    // 5, 119.99.., 30 and 10 minutes: all that opened in the period and are over.
    expect(found.timeToRestore).toEqual({ value: 20 * MINUTE, n: 4, reason: null });
  });

  test('give a reason when data is missing', () => {
    const { failures, ...none } = dora({});
    expect(failures).toEqual([]);
    expect(Object.values(none).map(({ reason }) => reason)).toEqual([
      'no deployment of the period is known',
      'no deployment that went live has a time of commit',
      'no deployment of the period is known',
      'no incident followed a deployment of the period',
      'no incident opened in the period',
    ]);
    expect(dora({ toMs: DAY - 1, deployments: [deployed('a', 5)] }).deploymentFrequency).toEqual({
      value: null,
      n: 1,
      reason: 'the period is shorter than a day',
    });
    expect(dora({ incidents: [outage('open', 5, null)] }).timeToRestore.reason).toMatch(
      /still open/,
    );
  });

  test('leave out the newest deployment while an incident may still follow it', () => {
    const deployments = [deployed('old', DAY), deployed('new', 2 * DAY)];
    const at = (nowMs: number, more: Partial<DoraInput> = {}) =>
      dora({ nowMs, deployments, ...more }).changeFailureRate;
    expect(at(2 * DAY + HOUR - 1)).toMatchObject({ value: 0, n: 1 });
    expect(at(2 * DAY + HOUR)).toMatchObject({ value: 0, n: 2 });
    const incidents = [outage('at once', 2 * DAY + 1, null)];
    expect(at(2 * DAY + 2, { incidents })).toMatchObject({ value: 0.5, n: 2 });
    expect(at(DAY + 1, { deployments: [deployed('only', DAY)] })).toMatchObject({
      value: null,
      reason: expect.stringContaining('too recent'),
    });
  });

  test('each incident belongs to at most one deployment, within the window', async () => {
    const time = fc.integer({ min: 0, max: 3 * DAY });
    const outcome = fc.constantFrom(
      'succeeded' as const,
      'failed' as const,
      'rolled_back' as const,
    );
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(time, outcome), { maxLength: 20 }),
        fc.array(fc.tuple(time, fc.option(fc.nat(HOUR))), { maxLength: 20 }),
        (deployments, incidents) => {
          const input = {
            deployments: deployments
              .toSorted(([a], [b]) => a - b)
              .map(([at, how], i) => deployed(`d${i}`, at, { outcome: how })),
            incidents: incidents.map(([at, ms], i) =>
              outage(`i${i}`, at, ms === null ? null : at + ms),
            ),
          };
          const { failures, changeFailureRate } = dora(input);
          const named = failures.flatMap(({ incident }) =>
            incident === null ? [] : [incident.id],
          );
          expect(new Set(named).size).toBe(named.length);
          for (const { deployment, incident } of failures) {
            if (incident === null) expect(deployment.outcome).not.toBe('succeeded');
            else {
              const after = incident.openedAtMs - deployment.deployedAtMs;
              expect(after >= 0 && after <= HOUR).toBe(true);
            }
          }
          const { value, n } = changeFailureRate;
          expect(value === null ? 0 : Math.round(value * n)).toBe(failures.length);
          expect(n).toBe(deployments.length);
        },
      ),
    );
  });
});

test('a rollout gets the incidents from its start, and its window and lead time count from its end', () => {
  const long = deployed('long', DAY, { committedAtMs: DAY, finishedAtMs: DAY + 2 * HOUR });
  const ended = dora({
    deployments: [deployed('before', DAY - MINUTE), long],
    incidents: [outage('late', DAY + 2.5 * HOUR, null)],
  });
  expect(ended.failures.map(({ deployment }) => deployment.id)).toEqual(['long']);
  expect(ended.leadTime.value).toBe(2 * HOUR);

  const deployments = [deployed('killed', DAY, { outcome: 'running' })];
  const open = dora({ deployments, incidents: [outage('next day', 2 * DAY, null)] });
  expect([open.failures, open.changeFailureRate.n, open.deploymentFrequency.n]).toEqual([[], 0, 0]);
  expect(dora({ deployments, incidents: [outage('during', DAY + 1, null)] }).failures).toHaveLength(
    1,
  );
});

test('the frequency counts from the first deployment ever, and over a day at least', () => {
  const deployments = Array.from({ length: 10 }, (_, i) => deployed(`v${i}`, 9.5 * DAY + i));
  const since = (days: number) =>
    dora({ deployments, firstAtMs: days * DAY }).deploymentFrequency.value;
  expect([-90, 8, 9.5].map(since)).toEqual([1, 5, 10]);
});

test('a refused canary does not take back an earlier deployment of its version', () => {
  const again = { version: 'a', outcome: 'rolled_back', decisions: ['d'] } as const;
  const deployments = [
    deployed('a', DAY),
    deployed('b', 2 * DAY, again),
    deployed('c', 3 * DAY, again),
  ];
  expect(dora({ deployments }).changeFailureRate).toMatchObject({ value: 0, n: 1 });
});

test('the time to restore is the length that the incident shows', () => {
  const restore = (known: Partial<Outage>) =>
    dora({ incidents: [{ ...outage('a', 2 * MINUTE, 62 * MINUTE), ...known }] }).timeToRestore
      .value;
  const endedAtMs = 61 * MINUTE;
  const outlastedMaintenance = { beganAtMs: 50 * MINUTE, endedAtMs, outageMs: HOUR };
  expect(restore(outlastedMaintenance)).toBe(11 * MINUTE);
  const partlyMeasured = { beganAtMs: MINUTE, endedAtMs, outageMs: 40 * MINUTE };
  expect(restore(partlyMeasured)).toBe(40 * MINUTE);
  const withoutTimeline = { beganAtMs: 0, endedAtMs };
  expect(restore(withoutTimeline)).toBe(61 * MINUTE);
});
