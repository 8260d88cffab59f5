import type { HttpCheck } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { httpCheck, startNetwork } from '../kit/network.ts';
import { startTarget } from '../kit/target.ts';
import { promisedMs } from '../../../../test/faults/support/scale.ts';

const LIMIT_MS = 1_000;

const network = await startNetwork();
afterAll(() => network.stop());

/** A new agent's first check. The target shares its event loop, and stalls it once, as loading a client does. */
async function checkFirst(
  name: string,
  method: 'GET' | 'POST',
  status: number,
  laterStatus = status,
) {
  let requests = 0;
  const target = await startTarget((_request, response) => {
    if (++requests === 1)
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LIMIT_MS + 100);
    response.writeHead(requests === 1 ? status : laterStatus).end();
  });
  const enrolled = await network.enrolAgent(name, { TM_LOOP_DELAY_LIMIT_MS: String(LIMIT_MS) });
  const agent = await enrolled.start();
  onTestFinished(async () => {
    await agent.stop();
    await target.stop();
  });
  const check = httpCheck(target.url, { timeoutMs: 30_000 }) as HttpCheck;
  const job = network.job({ ...check, http: { ...check.http, method } }, { expiresInMs: 60_000 });
  network.coordinator.send(job);
  const result = await until('a vote', () =>
    network.coordinator.resultsOf(job.round).find(({ final }) => final),
  );
  return { result, requests };
}

test.each([
  [200, 'up'],
  [503, 'down'],
])('a stalled first check is repeated: %i is %s', async (status, outcome) => {
  // The status tells which answer the vote rests on.
  const { result } = await checkFirst(`get-${status}`, 'GET', status + 1, status);
  expect(result).toMatchObject({ outcome, response: { status } });
  expect(result.selfCheck.loopDelayUs).toBeLessThan(promisedMs(LIMIT_MS) * 1_000);
});

test.each([
  [200, 'up'],
  [503, 'down'],
  [408, 'abstain'],
])('a stalled POST is not sent again: %i is %s', async (status, outcome) => {
  const { result, requests } = await checkFirst(`post-${status}`, 'POST', status);
  expect([result.outcome, requests]).toEqual([outcome, 1]);
});
