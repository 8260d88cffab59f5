/** A job that arrives late leaves less than the timeout. No type of check blames the target for that. */
import { startRawTarget } from '@trustmonitor/testkit/targets';
import { expect, test } from 'vitest';
import { startDnsServer } from './support/dns-server.ts';
import { probeAt, using, wordFor, type Monitored } from './support/probing.ts';

const LATE = { withinMs: 10_000, leftMs: 200 };
const host = '127.0.0.1';
const silentTarget = () => using(startRawTarget(() => undefined));
const journey = (url: string): Monitored => ({
  type: 'journey',
  steps: [{ name: 'open', request: { url } }],
});

test.each<[string, (port: number) => Monitored]>([
  ['http', (port) => ({ url: `http://${host}:${port}/` })],
  ['https', (port) => ({ url: `https://${host}:${port}/` })],
  ['websocket', (port) => ({ type: 'websocket', url: `ws://${host}:${port}/` })],
  ['tls', (port) => ({ type: 'tls', host, port })],
  ['smtp', (port) => ({ type: 'smtp', host, port })],
  ['grpc', (port) => ({ type: 'grpc', host, port })],
  [
    'dns',
    (port) => ({
      type: 'dns',
      host: 'shop.test',
      dns: { server: `${host}:${port}`, transport: 'tcp' },
    }),
  ],
  ['a journey', (port) => journey(`http://${host}:${port}/`)],
  ['a journey in a TLS handshake', (port) => journey(`https://${host}:${port}/`)],
])('%s abstains while the target has not answered yet', async (_type, monitorAt) => {
  const attempt = await probeAt(monitorAt((await silentTarget()).port), LATE);
  expect(`${attempt.outcome} ${wordFor(attempt)}`).toMatch(/^abstain job_(?:late|expired)$/);
  expect(attempt.steps?.filter(({ outcome }) => outcome === 'down') ?? []).toEqual([]);
});

test('one dead address does not decide while another lacked its full timeout', async () => {
  const { port } = await silentTarget();
  const server = await using(
    startDnsServer(({ name, type }) => ({
      answers: type === 'A' ? [host, '127.0.0.21'].map((data) => ({ type, name, data })) : [],
    })),
  );
  const attempt = await probeAt(
    { url: `http://shop.test:${port}/`, addresses: 'all' },
    { ...LATE, resolver: { servers: [server.address] } },
  );
  expect(attempt.outcome).toBe('abstain');
});
