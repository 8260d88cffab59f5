/** Answers that are within the limits of size, and would hold the agent's thread if they were read naively. */
import { startRawTarget } from '@trustmonitor/testkit/targets';
import { expect, test } from 'vitest';
import { Cookies } from '../src/http/cookies.ts';
import { probeAt, using } from './support/probing.ts';

const MOST_CPU_MS = 2_000;

test.each([
  ['an age of spaces', `age: 1${' '.repeat(250_000)}1\r\n`, 'ok', 'header(age) < 60'],
  ['a long near miss', '', 'a'.repeat(1_000_000), `body contains "${'a'.repeat(190)} b"`],
])('%s is down at little cost', async (_name, header, body, assertion) => {
  const response = `HTTP/1.1 200 OK\r\n${header}content-length: ${body.length}\r\n\r\n${body}`;
  const { port } = await using(
    startRawTarget((socket) => void socket.once('data', () => socket.end(response))),
  );
  const before = process.threadCpuUsage();
  const { failure } = await probeAt({ url: `http://127.0.0.1:${port}/`, assertions: [assertion] });
  expect(failure?.class).toBe('assertion_failed');
  expect(process.threadCpuUsage(before).user / 1_000).toBeLessThan(MOST_CPU_MS);
});

test('of thousands of cookies, the last are kept, as in a browser', () => {
  const [jar, url] = [new Cookies(), new URL('http://shop.example/')];
  const cookies = Array.from({ length: 9_000 }, (_, i) => `name${i}=value-of-${i}`);
  jar.take({ cookies } as never, url);
  expect(jar.secrets).toHaveLength(180);
  expect(jar.valueOf('name8999', url)).toBe('value-of-8999');
});
