/** What the agent does for one probe is not the time of another's target. */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { createGuard, runCheck } from '@trustmonitor/probes';
import { expect, onTestFinished, test } from 'vitest';
import {
  completeMonitor,
  listShownSteps,
  longestLatencyUsOf,
  longestPhasesOf,
  wasAgentBusy,
  type Result,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import type { AdmittedJob } from '../../src/jobs/admit.ts';
import { resultsOf } from '../../src/run/results.ts';
import { watchLoopDelay } from '../../src/vitals/loop-delay.ts';
import { BusyShare } from '../../src/vitals/busy-share.ts';
import { someResult } from '../kit/results.ts';

/** Shorter than the stalls that a probe notices by itself. */
const WORK_MS = 60;

const work = (ms = WORK_MS): void =>
  void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

/** Probes a server in this process, and returns the vote as the agent signs it. */
async function startProbing(answer: (response: ServerResponse) => unknown) {
  const server = createServer((_request, response) => void answer(response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const loopDelay = watchLoopDelay();
  onTestFinished(() => {
    loopDelay.stop();
    server.close();
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return async (settings: (url: string) => object = () => ({ url })) => {
    const { check } = completeMonitor({ name: 'shop', ...settings(url) });
    const attempts = await loopDelay.during(() =>
      runCheck(check, {
        deadlineAt: performance.now() + 60_000,
        signal: new AbortController().signal,
        guard: createGuard({ allow: ['127.0.0.1'] }),
        startMeter: loopDelay.startMeter,
      }),
    );
    const job = { monitor: 'shop', round: someResult().round, resultFormat: 2 };
    const admitted = { ...job, check: { digest: someResult().check } } as AdmittedJob;
    const selfCheck = { canaries: null, loopDelayUs: 0, queued: 0 };
    const reporter = { network: 'acme', agent: 'eu-1', region: 'eu' };
    return resultsOf(admitted, attempts, { selfCheck, unfit: null }, reporter).at(-1)!;
  };
}

const asJourney = (url: string) => ({
  type: 'journey',
  steps: ['first', 'second'].map((name) => ({ name, request: { url: url + name } })),
});

test.each([
  ['a request', (url: string) => ({ url })],
  ['every address', (url: string) => ({ url, addresses: 'all' })],
  ['a journey', asJourney],
])(
  'work while the answer to %s lies in the socket counts only in the longest time',
  async (_, settings) => {
    const probe = await startProbing((response) => response.end('ok', () => work()));
    const result = await probe(settings);
    expect([result.outcome, wasAgentBusy(result)]).toEqual(['up', true]);
    expect(longestLatencyUsOf(result)).toBeGreaterThan(WORK_MS * 1_000);
    // The signed time is the least, so that the work makes no target slow.
    await until(
      'a time without the work',
      async () => (await probe(settings)).durationMs < WORK_MS / 2,
    );
  },
);

test('the longest time is never less than the target took', async () => {
  let tookUs = 0;
  const probe = await startProbing(async (response) => {
    const beganAt = performance.now();
    await pause(40);
    work(3);
    tookUs = (performance.now() - beganAt) * 1_000;
    response.end('ok');
  });
  expect(longestPhasesOf(await probe()).processingUs).toBeGreaterThanOrEqual(tookUs);
});

test('work while the target is still busy takes nothing from its time', async () => {
  const probe = await startProbing(async (response) => {
    work();
    await pause(200);
    response.end('ok');
  });
  await until('the whole time', async () => (await probe()).durationMs > 199 + WORK_MS);
});

test('each step of a journey has both times', async () => {
  const probe = await startProbing((response) =>
    response.end('ok', () => response.req.url === '/first' && work()),
  );
  const [first] = await until('a least time without the work', async () => {
    const result = await probe(asJourney);
    const signedUs = (result.v !== 1 && result.steps?.[0]?.phases.totalUs) || 0;
    return signedUs < (WORK_MS / 2) * 1_000 && listShownSteps(result);
  });
  expect(first?.phases.totalUs).toBeGreaterThan(WORK_MS * 1_000);
});

test('an agent says when it is busy during a fifth of its checks, and when that is over', () => {
  let nowMs = 0;
  const share = new BusyShare(() => nowMs);
  const playMinute = (stalled: number, all: number) => {
    for (let i = 0; i < all; i += 1) {
      const us = [i < stalled ? '80000' : '9000'];
      share.count({
        phases: { totalUs: 20_000 },
        response: null,
        failure: null,
        findings: [{ code: 'mistimed', values: { us } }],
      } as unknown as Result);
    }
    nowMs += 60_000;
    return share.report().map(({ kind, detail }) => `${kind}: ${detail}`);
  };
  expect([playMinute(9, 20), playMinute(19, 100)]).toEqual([[], []]);
  expect(playMinute(20, 100)).toEqual([
    expect.stringMatching(/^cpu: .* 20 of its last 100 .* add an agent/),
  ]);
  expect(playMinute(0, 100)).toEqual([]);
  const few = Array.from({ length: 4 }, () => playMinute(5, 5));
  expect(few.flat()).toEqual([expect.stringContaining('20 of its last 20')]);
});
