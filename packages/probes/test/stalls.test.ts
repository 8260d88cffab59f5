/** This process stalls during a probe: the target still gets its full timeout. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { startRawTarget } from '@trustmonitor/testkit/targets';
import { afterAll, expect, test } from 'vitest';
import { stalledMs, watchStalls } from '../src/stalls.ts';
import { type Monitored, type Options, probeAt, using, wordFor } from './support/probing.ts';

const ANSWER_MS = 1_000;
const TIMEOUT_MS = 2_000;
/** The request is sent after the stall, with less time left than the response takes. */
const STALL_MS = 1_500;

/** A separate process, which keeps running while this one stalls. */
const server = spawn(process.execPath, [
  '--eval',
  `require('node:http')
     .createServer((_, response) => setTimeout(() => response.end('ok'), ${ANSWER_MS}))
     .listen(0, '127.0.0.1', function () { console.log(this.address().port); })`,
]);
afterAll(() => server.kill());
const [port] = (await once(server.stdout, 'data')) as [Buffer];
const url = `http://127.0.0.1:${port.toString().trim()}/`;

function stall(ms: number): void {
  const until = performance.now() + ms;
  while (performance.now() < until);
}

function probeWithStall(monitored: Partial<Monitored>, options: Options = {}) {
  const probing = probeAt({ url, ...monitored }, { withinMs: TIMEOUT_MS, ...options });
  stall(STALL_MS);
  return probing;
}

test('a target that answers in time is up, and no slower than it was', async () => {
  const assertions = [`latency < ${ANSWER_MS + STALL_MS}ms`];
  const attempt = await probeWithStall({ assertions }, { leftMs: 60_000 });
  expect(attempt.failure).toBeNull();
  expect(attempt).toMatchObject({ outcome: 'up', timeoutMs: TIMEOUT_MS });
});

test('an answer that arrives during a stall just after the timeout is still read', async () => {
  const probing = probeAt({ url }, { withinMs: TIMEOUT_MS, leftMs: 60_000 });
  // After the short stall, the second timer fires together with the probe's. Its stall comes after sockets were read.
  setTimeout(stall, TIMEOUT_MS - 200, 300);
  setTimeout(() => setImmediate(stall, 2 * STALL_MS), TIMEOUT_MS - 100);
  stall(STALL_MS);
  expect((await probing).outcome).toBe('up');
});

test('the agent abstains if the deadline cannot be extended', async () => {
  const attempt = await probeWithStall({}, { leftMs: TIMEOUT_MS + 100 });
  expect([attempt.outcome, wordFor(attempt)]).toEqual(['abstain', 'job_late']);
  expect(attempt.failure?.detail).toMatch(/^no answer, but this agent stalled for \d+ ms/);
});

test('stalls that never end do not prolong an attempt that has had its full time', async () => {
  const target = await using(
    startRawTarget((socket) => {
      socket.write('HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n');
      const timer = setInterval(() => {
        socket.write('1\r\nx\r\n');
        stall(150);
      }, 1);
      socket.once('close', () => clearInterval(timer));
    }),
  );
  const endless = { url: `http://127.0.0.1:${target.port}/`, assertions: ['body contains "y"'] };
  const attempt = await probeAt(endless, { withinMs: 200, leftMs: 60_000 });
  expect([attempt.outcome, wordFor(attempt)]).toEqual(['down', 'read_timeout']);
});

test('a stall that lasts to the end of the only attempt is recorded', () => {
  const from = performance.now();
  const unwatch = watchStalls();
  stall(300);
  unwatch();
  expect(stalledMs(from, performance.now())).toBeGreaterThan(250);
});
