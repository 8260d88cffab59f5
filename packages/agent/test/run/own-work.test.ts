/** What the agent does for one probe is not the time of another's target. */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { createGuard, runCheck } from '@trustmonitor/probes';
import { expect, onTestFinished, test } from 'vitest';
import {
  completeMonitor,
  isMistimed,
  listShownSteps,
  shownLatencyUsOf,
  type Result,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import type { AdmittedJob } from '../../src/jobs/admit.ts';
import { resultsOf } from '../../src/run/results.ts';
import { watchLoopDelay } from '../../src/vitals/loop-delay.ts';
import { MistimedShare } from '../../src/vitals/mistimed-share.ts';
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
    // Without a loop delay, only the mark can tell.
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
])('work while the answer to %s lies in the socket leaves its time out', async (_, settings) => {
  const probe = await startProbing((response) => response.end('ok', () => work()));
  const result = await probe(settings);
  expect([result.outcome, shownLatencyUsOf(result)]).toEqual(['up', null]);
  // The signed time is the least, so that the work makes no target slow.
  await until(
    'a time without the work',
    async () => (await probe(settings)).durationMs < WORK_MS / 2,
  );
});

test('a time that is kept is never less than the target took', async () => {
  let tookUs = 0;
  const probe = await startProbing(async (response) => {
    const beganAt = performance.now();
    await pause(40);
    work(3);
    tookUs = (performance.now() - beganAt) * 1_000;
    response.end('ok');
  });
  const result = await until('a time', async () => {
    const one = await probe();
    return isMistimed(one) ? null : one;
  });
  expect(result.phases.processingUs).toBeGreaterThanOrEqual(tookUs);
});

test('work while the target is still busy takes nothing from its time', async () => {
  const probe = await startProbing(async (response) => {
    work();
    await pause(200);
    response.end('ok');
  });
  const shownUs = await until('a time', async () => shownLatencyUsOf(await probe()));
  expect(shownUs).toBeGreaterThan((199 + WORK_MS) * 1_000);
});

test('a long journey keeps its time, and leaves out that of a short step in doubt', async () => {
  const probe = await startProbing(async (response) => {
    if (response.req.url === '/first') return response.end('ok', () => work(20));
    await pause(600);
    return response.end('ok');
  });
  const steps = await until('a time', async () => {
    const [first, second] = listShownSteps(await probe(asJourney));
    return second?.phases ? [first, second] : null;
  });
  expect(steps[0]).toMatchObject({ name: 'first', outcome: 'up', phases: null });
});

test('an agent says when it cannot time a fifth of its checks, and when it can again', () => {
  let nowMs = 0;
  const share = new MistimedShare(() => nowMs);
  const playMinute = (stalled: number, all: number) => {
    for (let i = 0; i < all; i += 1) {
      const selfCheck = { loopDelayUs: i < stalled ? 80_000 : 9_000 };
      share.count({
        phases: { totalUs: 20_000 },
        response: null,
        failure: null,
        selfCheck,
      } as Result);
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
