/** The guarantee for a target that hangs, and its price, with the real engine in virtual time. */
import { uuid7Time } from '@trustmonitor/protocol';
import { replay } from '@trustmonitor/quorum';
import { describe, expect, test } from 'vitest';
import { Rng } from './kernel/rng.ts';
import { TimedRun, settingOf, type Answers, type Setting } from './stats/timed-run.ts';

const HANGS = Infinity;
/** Of the 3 s, this is left for the commit and the delivery, which the engine does not see. */
const DELIVERY_MS = 500;
const PHASES = 4;

interface Outage {
  readonly usualMs?: number;
  /** How long a failing request takes. */
  readonly failsInMs?: number;
  readonly deadRegion?: number;
}

/** An outage that begins at `fromMs` and hits the requests in flight too. */
function outage(fromMs: number, { usualMs = 40, failsInMs = HANGS, deadRegion }: Outage): Answers {
  return (region, atMs) => {
    if (atMs + usualMs < fromMs) return { vote: 'up', afterMs: usualMs };
    return region === deadRegion ? null : { vote: 'down', afterMs: failsInMs };
  };
}

/** The incident, as a verifier of the first releases checks it. */
function expectVerifiable({ incidents: [opened], state }: TimedRun): void {
  const rounds = opened!.rounds.map((round) => ({ ...round, round: round.id }));
  const claim = { policy: state.config.policy, members: rounds[0]!.members, rounds };
  expect(replay({ ...claim, step: 'open', verdict: 'down', standing: null }).reason).toBeNull();
  for (const { id, openedAt, askedAt = openedAt } of rounds) {
    expect(Math.abs(openedAt - uuid7Time(id))).toBeLessThanOrEqual(5_000);
    expect(openedAt - askedAt).toBeLessThanOrEqual(65_000);
  }
}

describe('an outage is confirmed within interval + timeout + confirm.after + 3 s', () => {
  test.each<[string, Setting, Outage]>([
    ['by default', settingOf(3), {}],
    ['with one region', settingOf(1), {}],
    ['with five regions', settingOf(5), {}],
    ['with an agent that dies too', settingOf(3), { deadRegion: 0 }],
    ['with every region asked', settingOf(3, { mode: 'all' }), {}],
    ['with a quorum of one', settingOf(3, { quorum: 'any' }), {}],
    ['with a quorum of all', settingOf(3, { quorum: 'all' }), {}],
    ['for a slow target', settingOf(3), { usualMs: 6_000 }],
    ['for errors that take 8 s', settingOf(3), { failsInMs: 8_000 }],
    ['for errors that take 1.5 s', settingOf(3), { failsInMs: 1_500 }],
    ['with a short timeout', settingOf(3, { interval: '5s', timeout: '1s' }), {}],
    ['with a long timeout', settingOf(3, { interval: '1m', timeout: '1m' }), {}],
    ['with errors before a long timeout', settingOf(3, { timeout: '30s' }), { failsInMs: 20_000 }],
    ['with four rounds', settingOf(3, { confirm: { rounds: 4, after: '6s' } }), {}],
    ['with no wait', settingOf(3, { confirm: { rounds: 2, after: '0s' } }), {}],
    ['with a wait beyond the timeout', settingOf(3, { confirm: { rounds: 3, after: '45s' } }), {}],
  ])('%s', (_name, setting, kind) => {
    const { intervalMs, config } = setting;
    const { confirmAfterMs, confirmRounds } = config.policy;
    for (let phase = 0; phase < PHASES * 3; phase++) {
      // The worst phase is just after an answer; each region takes its turn as the primary.
      const answeredAtMs = (10 + (phase % 3)) * intervalMs + (kind.usualMs ?? 40) + 1;
      const fromMs = answeredAtMs + (Math.floor(phase / 3) * intervalMs) / PHASES;
      const run = new TimedRun(setting, outage(fromMs, kind));
      const boundMs = intervalMs + config.jobMs + confirmAfterMs + 3_000 - DELIVERY_MS;
      run.run(fromMs + boundMs, () => run.incidents.length > 0);
      expect(run.incidents, `from ${fromMs} ms`).toHaveLength(1);
      expect(run.incidents[0]!.rounds).toHaveLength(confirmRounds);
      expectVerifiable(run);
    }
  });
});

test.each(['quarantined', 'drained'])('a region %s during a hang does not confirm it', (how) => {
  const run = new TimedRun(settingOf(3), outage(299_000, {}));
  run.run(303_000);
  run.excluded = { [how]: ['r0'] };
  run.run(330_000, () => run.incidents.length > 0);
  const confirming = run.incidents[0]!.rounds[1]!;
  expect(confirming.votes.map(({ region }) => region).toSorted()).toEqual(['r1', 'r2']);
  expectVerifiable(run);
});

test('a hang that ends within confirm.after opens no incident', () => {
  for (let fromMs = 299_000; fromMs < 303_000; fromMs += 250) {
    const hangs = (atMs: number): boolean => atMs >= fromMs && atMs < fromMs + 4_900;
    const run = new TimedRun(settingOf(3), (_region, atMs) => ({
      vote: 'up',
      afterMs: hangs(atMs) ? HANGS : 40,
    }));
    run.run(600_000);
    expect(run.incidents).toEqual([]);
  }
});

describe('a healthy target gets at most 2 % more requests in its first day', () => {
  const DAY_MS = 86_400_000;
  test.each<[string, (rng: Rng) => number, number]>([
    ['quick', (rng) => rng.between(20, 900), 0],
    ['always slow', (rng) => rng.between(6_000, 6_500), 0],
    ['slow one time in a hundred', (rng) => (rng.chance(0.01) ? 9_000 : 50), 0.02],
    ['slow one time in five', (rng) => (rng.chance(0.2) ? 9_000 : 50), 0.02],
    ['anything up to the timeout', (rng) => rng.between(20, 9_900), 0.02],
  ])('if it is %s', (_name, draw, most) => {
    for (const setting of [settingOf(3), settingOf(5), settingOf(3, { mode: 'all' })]) {
      const rng = new Rng(1, 'latency');
      const run = new TimedRun(setting, () => ({ vote: 'up', afterMs: draw(rng) }));
      run.run(DAY_MS - 1);
      const each = setting.config.mode === 'all' ? setting.regions : 1;
      const usual = setting.regions + (DAY_MS / setting.intervalMs - 1) * each;
      expect(run.requests / usual - 1).toBeLessThanOrEqual(most);
      expect(run.state.verdict).toBe('up');
    }
  });
});
