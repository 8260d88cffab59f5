import { closedPort } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { askEndpoint, askOwnMachine, hasRoute } from '../../../src/vitals/controls/endpoints.ts';
import { startTarget } from '../../kit/target.ts';

const ANY = () => true;
const at = (port: number) => ({ kind: 'tcp', host: '127.0.0.1', port }) as const;

test('a connection or any HTTP response is an answer, and a refusal is none', async () => {
  const broken = await startTarget((_request, response) => response.writeHead(503).end());
  onTestFinished(() => broken.stop());
  // A control has a short limit of its own, which a starved machine can miss.
  await expect.poll(() => askEndpoint(at(broken.port), ANY)).toBeNull();
  await expect.poll(() => askEndpoint({ kind: 'http', url: broken.url }, ANY)).toBeNull();
  await expect.poll(askOwnMachine).toBeNull();
  const port = await closedPort();
  await expect
    .poll(() => askEndpoint(at(port), ANY))
    .toEqual([{ symptom: 'refused', detail: `tcp://127.0.0.1:${port}: ECONNREFUSED` }]);
  expect(await askEndpoint(at(port), () => false)).toEqual([]);
});

test('loopback has a route', async () => {
  expect(await hasRoute('127.0.0.1')).toBe(true);
});

test('a server that does not respond is silent', async () => {
  const mute = await startTarget(() => undefined);
  onTestFinished(() => mute.stop());
  expect(await askEndpoint({ kind: 'http', url: mute.url }, ANY)).toMatchObject([
    { symptom: 'silent' },
  ]);
});
