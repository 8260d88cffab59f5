/** An agent's attempt to reach a gateway ends, and names its cause. */
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { connectBus } from '@trustmonitor/bus';
import { closedPort } from '@trustmonitor/testkit/targets';
import { expect, test } from 'vitest';

const connectTo = (port: number) =>
  connectBus({ url: `ws://127.0.0.1:${port}/v1/broker`, client: 'eu-1', seed: null }, 0);

test('a closed port', async () => {
  await expect(connectTo(await closedPort())).rejects.toThrow('connection refused');
});

test.concurrent.each<[string, () => Server, string]>([
  ['a silent server', () => createServer((socket) => socket.resume()), 'no answer in time'],
  [
    'a reset',
    () => createServer((socket) => socket.once('data', () => socket.resetAndDestroy())),
    'ECONNRESET',
  ],
  [
    'a proxy without its server',
    () => createHttpServer((_request, response) => response.writeHead(502).end()),
    'answers with HTTP 502',
  ],
])('%s', async (_what, create, reason) => {
  // Closing it waits for the agent's socket, which must not stay open.
  await using server = create().listen(0, '127.0.0.1');
  await once(server, 'listening');
  await expect(connectTo((server.address() as AddressInfo).port)).rejects.toThrow(reason);
});
