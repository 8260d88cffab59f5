/** Simulated rollouts at 5 requests a second, from single requests to the gate's last answer. */
import { BASELINE_CHECKS } from '@trustmonitor/alerting';
import { TRAFFIC_STEP_MS, parseDuration } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { RequestJudge } from '../../packages/agent/src/traffic/request-judge.ts';
import { Sums } from '../../packages/agent/src/traffic/sums.ts';
import { Rng } from '../sim/kernel/rng.ts';
import { isLongRun } from '../support/long-run.ts';
import { rollOut, takeRows } from './support/verdicts.ts';
import { WatchedMonitor } from './support/watched-monitor.ts';

const ROLLOUTS = isLongRun ? 500 : 100;
/** The defaults of `--min-time` and `--timeout`. */
const [LEAST_STEPS, MOST_STEPS] = [18, 60];
const PER_STEP = 50;
const [CANARY, STABLE] = [
  { service: 'shop', stage: 'canary' },
  { service: 'shop', stage: 'stable' },
];

interface Request {
  readonly status: number;
  readonly durationUs: number;
}

interface Rollout {
  readonly canaryShare: number;
  /** This share of the canary's requests has the fault. */
  readonly brokenShare?: number;
  readonly fault?: Partial<Request>;
  /** The canary takes 300 ms longer for its first so many requests or seconds. */
  readonly warmUp?: { readonly requests?: number; readonly seconds?: number };
  /** The share of checks that fail with every version. */
  readonly flakyShare?: number;
}

/** The checks before a rollout. A tenth of a flaky monitor's baseline is new each time. */
const countPause = (rollout: number): number => BASELINE_CHECKS / (rollout === 0 ? 1 : 10);

function report(setting: object, count: number): number {
  if (isLongRun) process.stdout.write(`${JSON.stringify({ ...setting, count })}\n`);
  return (100 * count) / ROLLOUTS;
}

/** The share of the rollouts that are promoted, in percent. */
async function countPromoted(rollout: Rollout): Promise<number> {
  const { canaryShare, brokenShare = 0, fault = {}, warmUp = {}, flakyShare } = rollout;
  const monitor = new WatchedMonitor('10s', flakyShare ?? 0, new Rng(1, 'flaky'));
  // Park and Miller's generator.
  let state = 20_260_131;
  const random = (): number => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
  /** 3 % are 404s, 2 % closed tabs and 0.1 % errors. Latencies are log-normal: 80 ms, and 320 ms at the p99. */
  const draw = (): Request => {
    const normal = Math.sqrt(-2 * Math.log(random())) * Math.cos(2 * Math.PI * random());
    const [durationUs, kind] = [Math.round(80_000 * Math.exp(0.6 * normal)), random()];
    if (kind < 0.02) return { status: 499, durationUs: Math.round(durationUs * random()) };
    return { status: kind < 0.05 ? 404 : kind < 0.051 ? 500 : 200, durationUs };
  };
  let promoted = 0;
  for (let i = 0; i < ROLLOUTS; i += 1) {
    const [sums, judge] = [new Sums(), new RequestJudge()];
    let canaryRequests = 0;
    const serve = (step: number) => {
      for (let n = 0; n < PER_STEP; n += 1) {
        const isCanary = random() < canaryShare;
        const request = { ...draw(), ...(isCanary && random() < brokenShare && fault) };
        const isCold =
          isCanary &&
          (++canaryRequests <= (warmUp.requests ?? 0) ||
            step * TRAFFIC_STEP_MS < (warmUp.seconds ?? 0) * 1_000);
        const durationUs = request.durationUs + (isCold ? 300_000 : 0);
        const outcome = judge.judge({ ...request, durationUs });
        sums.add(isCanary ? CANARY : STABLE, step * TRAFFIC_STEP_MS, outcome, durationUs);
      }
      return takeRows(sums);
    };
    const { outcome } = await rollOut(MOST_STEPS, serve, {
      leastSteps: LEAST_STEPS,
      ...(flakyShare !== undefined && { readMonitors: monitor.watch(countPause(i), 0) }),
    });
    promoted += Number(outcome === 'allowed');
  }
  return report(rollout, promoted);
}

const WARM_UPS = [
  { requests: 30 },
  { seconds: 120 },
  ...(isLongRun ? [{ requests: 100 }, { seconds: 20 }, { seconds: 60 }] : []),
];
const FLAKY_SHARES = isLongRun ? [0.001, 0.01, 0.05] : [0.01];

test.each<Rollout>([
  ...(isLongRun ? [0.1, 0.5, 1] : [0.1, 1]).map((canaryShare) => ({ canaryShare })),
  ...WARM_UPS.map((warmUp) => ({ canaryShare: 0.5, warmUp })),
  ...FLAKY_SHARES.map((flakyShare) => ({ canaryShare: 0.5, flakyShare })),
  ...(isLongRun ? [{ warmUp: { requests: 30 } }, { flakyShare: 0.01 }] : []).map((one) => ({
    canaryShare: 0.1,
    ...one,
  })),
])('at least 95 of 100 healthy canaries are promoted: %j', async (rollout) => {
  expect(await countPromoted(rollout)).toBeGreaterThanOrEqual(95);
});

test('a canary that stays slower is never promoted', async () => {
  expect(await countPromoted({ canaryShare: 0.5, warmUp: { seconds: 600 } })).toBe(0);
});

test.each([
  [0.05, { status: 500 }, 0],
  [0.05, { status: 499, durationUs: 6e6 }, 0],
  [0.05, { durationUs: 4e6 }, 0],
  [0.3, { status: 404 }, 0],
  // Chance can make a fault that is so close to the limit look healthy.
  [0.02, { durationUs: 4e6 }, 5],
])(
  'a canary that gives %d of its requests %o is promoted at most %d times in 100',
  async (brokenShare, fault, most) => {
    expect(await countPromoted({ canaryShare: 0.5, brokenShare, fault })).toBeLessThanOrEqual(most);
  },
);

/** In percent. The service is busy and its log is clean, so the watch is as short as it can be. */
async function countStopped(interval: string, wrongShare: number, flakyShare = 0): Promise<number> {
  const sums = new Sums();
  for (let n = 0; n < 100; n += 1) sums.add(n % 2 ? CANARY : STABLE, 0, 'served', 80_000);
  const rows = takeRows(sums);
  const serve = (step: number) =>
    rows.map((row) => ({ ...row, at: new Date(step * TRAFFIC_STEP_MS) }));
  const rng = new Rng(1, 'wrong');
  const flaky = new WatchedMonitor(interval, flakyShare, rng);
  let stopped = 0;
  for (let i = 0; i < ROLLOUTS; i += 1) {
    const readMonitors =
      flakyShare === 0
        ? new WatchedMonitor(interval, 0, rng).watch(3, wrongShare)
        : flaky.watch(countPause(i), wrongShare);
    const { outcome } = await rollOut(MOST_STEPS, serve, { leastSteps: LEAST_STEPS, readMonitors });
    stopped += Number(outcome !== 'allowed');
  }
  return report({ interval, wrongShare, flakyShare }, stopped);
}

/** A monitor that is aimed at the canary has a share of 1. */
const SHARES = (isLongRun ? [0.1, 0.5, 1] : [0.1, 1]).flatMap((canary) =>
  (isLongRun ? [0.05, 0.2, 0.5, 1] : [0.05, 0.5]).map((wrong) => ({ canary, wrong })),
);

test.each(
  (isLongRun ? ['10s', '30s', '1m'] : ['10s']).flatMap((interval) =>
    SHARES.map((one) => ({ interval, ...one })),
  ),
)(
  'wrong content in $wrong of the answers of a canary with $canary is stopped if any check, every $interval, meets it',
  async ({ interval, canary, wrong }) => {
    const checks = (LEAST_STEPS * TRAFFIC_STEP_MS) / parseDuration(interval);
    const met = 1 - (1 - canary * wrong) ** checks;
    const deviation = Math.sqrt((met * (1 - met)) / ROLLOUTS);
    const stopped = (await countStopped(interval, canary * wrong)) / 100;
    expect(Math.abs(stopped - met)).toBeLessThanOrEqual(3 * deviation + 0.02);
  },
);

test('a flaky monitor that is aimed at the canary still stops wrong content', async () => {
  expect(await countStopped('10s', 0.5, 0.01)).toBeGreaterThanOrEqual(95);
});
