import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { formatTimestamp, longestLatencyUsOf, type Job } from '@trustmonitor/protocol';
import type { RunningAgent } from '../../src/index.ts';
import { httpCheck, startNetwork, type LogLine, type TestNetwork } from '../kit/network.ts';
import { startTarget, type Target } from '../kit/target.ts';
import { promisedMs } from '../../../../test/faults/support/scale.ts';

let network: TestNetwork;
let target: Target;

/** Stopped after each test, or they would take the next test's jobs. */
const running: RunningAgent[] = [];

beforeAll(async () => {
  network = await startNetwork();
  target = await startTarget();
});

afterEach(async () => {
  network.coordinator.clockAheadMs = 0;
  network.coordinator.isPrivate = false;
  await Promise.all(running.splice(0).map((agent) => agent.stop()));
});

afterAll(async () => {
  await network.stop();
  await target.stop();
});

async function runAgent(
  name: string,
  env: Record<string, string> = {},
  lines: LogLine[] = [],
): Promise<void> {
  const agent = await network.enrolAgent(name, env);
  running.push(await agent.start(lines));
}

const resultOf = (round: string) =>
  until('a final result', () => network.coordinator.resultsOf(round).find(({ final }) => final));

describe('a private canary', () => {
  test('that has answered excuses a silent local target once it fails, also after a restart', async () => {
    const [canary, stuck] = [await startTarget(), await startTarget(() => undefined)];
    const agent = await network.enrolAgent('no-way-out', { TM_CANARIES: canary.url });
    const lines: LogLine[] = [];
    const first = await agent.start(lines);
    await until('its answer', () =>
      lines.some(({ msg }) => msg === 'the connectivity checks pass'),
    );
    await Promise.all([first.stop(), canary.stop()]);
    running.push(await agent.start());
    const job = network.job(httpCheck(stuck.url, { timeoutMs: 1_000 }));
    network.coordinator.send(job);
    expect(await resultOf(job.round)).toMatchObject({
      outcome: 'abstain',
      failure: {
        class: 'agent_offline',
        attribution: 'self',
        detail: expect.stringMatching(/127.0.0.1:\d+\/?: ECONNREFUSED.*saw read_timeout/),
      },
      selfCheck: { canaries: 'failed' },
    });
    await stuck.stop();
  });

  test('that has never answered is warned about, and has no say', async () => {
    const [lines, stuck] = [[] as LogLine[], await startTarget(() => undefined)];
    await runAgent('office', { TM_CANARIES: `tcp://127.0.0.1:${await closedPort()}` }, lines);
    await until('the warning', () => lines.some(({ msg }) => msg.includes('TM_CANARIES')));
    const job = network.job(httpCheck(stuck.url, { timeoutMs: 1_000 }));
    network.coordinator.send(job);
    expect(await resultOf(job.round)).toMatchObject({ outcome: 'down' });
    await stuck.stop();
  });
});

describe('overload', () => {
  test('of the queue makes abstentions with a reason', async () => {
    let release = (): void => undefined;
    const gate = new Promise<void>((resolve) => (release = resolve));
    const slow = await startTarget(
      (_request, response) => void gate.then(() => response.end('ok')),
    );
    await runAgent('small', { TM_CONCURRENCY: '2' });
    const jobs = Array.from({ length: 6 }, () => network.job(httpCheck(slow.url)));
    for (const job of jobs) network.coordinator.send(job);
    await expect.poll(() => network.coordinator.resultsOf(jobs[5]!.round)).toHaveLength(1);
    release();
    const results = await Promise.all(jobs.map(({ round }) => resultOf(round)));
    expect(results.map(({ outcome }) => outcome)).toEqual([
      ...['up', 'up', 'up', 'up'],
      ...['abstain', 'abstain'],
    ]);
    expect(results[4]).toMatchObject({
      failure: { class: 'agent_overloaded', attribution: 'self' },
      selfCheck: { queued: 2 },
    });
    await slow.stop();
  });

  test('a job whose time runs out in the queue is an abstention, not the target’s failure', async () => {
    const stuck = await startTarget(() => undefined);
    await runAgent('one-lane', { TM_CONCURRENCY: '1' });
    const check = httpCheck(stuck.url, { timeoutMs: 4_000 });
    const first = network.job(check);
    const second = network.job(check, { expiresInMs: 2_000 });
    network.coordinator.send(first);
    network.coordinator.send(second);
    expect(await resultOf(first.round)).toMatchObject({ failure: { class: 'read_timeout' } });
    expect(await resultOf(second.round)).toMatchObject({
      outcome: 'abstain',
      failure: { class: 'agent_overloaded' },
    });
    await stuck.stop();
  });

  test.each([
    ['a success counts, without its time', 200, {}, 'up'],
    ['an outage is reported', 503, {}, 'down'],
    ['a slow success is no vote', 200, { degradedAfterMs: 0 }, 'abstain'],
    ['nor is a success that may have been slow', 204, { degradedAfterMs: 250 }, 'abstain'],
    ['a server that gave up waiting is not down', 408, {}, 'abstain'],
  ])('of the event loop: %s', async (_, status, settings, outcome) => {
    await runAgent(`stalled-${status}-${outcome}`, { TM_LOOP_DELAY_LIMIT_MS: '50' });
    const stalling = await startTarget((_request, response) => {
      // The target shares the agent's event loop here, and holds it up.
      const end = performance.now() + 300;
      while (performance.now() < end);
      setTimeout(() => response.writeHead(status).end('ok'), 50);
    });
    const job = network.job(httpCheck(stalling.url, settings));
    network.coordinator.send(job);
    const result = await resultOf(job.round);
    expect(result.outcome).toBe(outcome);
    expect(result.selfCheck.loopDelayUs).toBeGreaterThan(200_000);
    expect(longestLatencyUsOf(result)).toBeGreaterThan(300_000);
    await stalling.stop();
  });
});

describe('a late job', () => {
  /** As delivered by a stalled broker. */
  const lateBy = (ms: number, url: string): Job =>
    network.job(httpCheck(url, { timeoutMs: 2_000 }), {
      issuedAt: formatTimestamp(network.coordinator.now() - ms),
      expiresInMs: 2_000,
    });

  /** The broker can add to the lateness, so a job that ends in one of the classes `later` is sent again. */
  const runLate = (ms: number, url: string, later: string[]) =>
    until(`a job that is only ${ms} ms late`, async () => {
      const job = lateBy(ms, url);
      network.coordinator.send(job);
      const result = await resultOf(job.round);
      return !later.includes(result.failure?.class ?? '') && result;
    });

  test('is up if the target responds in the remaining time, and abstains otherwise', async () => {
    await runAgent('late');
    const slow = await startTarget(
      (_request, response) => void setTimeout(() => response.end(), 300),
    );
    const stuck = await startTarget(() => undefined);
    const [answered, silent, whole] = await Promise.all([
      runLate(1_500, slow.url, ['job_late', 'job_expired']),
      runLate(1_500, stuck.url, ['job_expired']),
      runLate(300, stuck.url, ['job_late', 'job_expired']),
    ]);

    expect(answered).toMatchObject({ v: 2, outcome: 'up' });
    expect(silent).toMatchObject({
      outcome: 'abstain',
      failure: { class: 'job_late', attribution: 'self' },
    });
    expect(whole).toMatchObject({
      outcome: 'down',
      timeoutMs: 2_000,
      failure: { class: 'read_timeout' },
    });
    expect(whole.phases.totalUs).toBeGreaterThanOrEqual(2_000_000);
    await Promise.all([slow.stop(), stuck.stop()]);
  });
});

describe('clocks', () => {
  test.each([
    ['ahead', 600_000],
    ['behind', -600_000],
  ])('a coordinator 10 minutes %s is served like any other', async (way, ahead) => {
    network.coordinator.clockAheadMs = ahead;
    const lines: LogLine[] = [];
    await runAgent(`clock-${way}`, {}, lines);
    const stuck = await startTarget(() => undefined);
    const good = network.job(httpCheck(target.url));
    const expired = network.job(httpCheck(target.url), {
      issuedAt: new Date(network.coordinator.now() - 11_000).toISOString(),
    });
    const timedOut = network.job(httpCheck(stuck.url, { timeoutMs: 400 }));
    for (const job of [expired, timedOut, good]) network.coordinator.send(job);

    expect((await resultOf(good.round)).outcome).toBe('up');
    const { durationMs, failure } = await resultOf(timedOut.round);
    expect(failure?.class).toBe('read_timeout');
    expect(durationMs).toBeGreaterThan(100);
    expect(durationMs).toBeLessThan(promisedMs(2_000));
    expect(network.coordinator.resultsOf(expired.round)).toEqual([]);
    await expect
      .poll(() => Math.abs((network.coordinator.beats.at(-1)?.skewMs ?? Infinity) + ahead))
      .toBeLessThan(2_000);
    expect(lines.map(({ msg }) => msg)).toContain(
      'this clock is off; deadlines are corrected for it',
    );
    await stuck.stop();
  });
});
