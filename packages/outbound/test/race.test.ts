import { once } from 'node:events';
import { connect, isIP } from 'node:net';
import { Worker } from 'node:worker_threads';
import { closedPort, startFullTarget, startRawTarget } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { connectTcp, racing, RacingSocket } from '../src/index.ts';

const resolving =
  (...addresses: string[]) =>
  () =>
    Promise.resolve(addresses.map((address) => ({ address, family: isIP(address) })));

/** A port whose backlog is full at first, so that a connection takes a second, until its SYN is resent. */
async function distantPort(): Promise<number> {
  const worker = new Worker(
    `const { parentPort, workerData } = require('node:worker_threads');
     const server = require('node:net').createServer((socket) => socket.on('error', () => {}));
     server.listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => {
       parentPort.postMessage(server.address().port);
       Atomics.wait(workerData, 0, 0, 700);
     });`,
    { eval: true, workerData: new Int32Array(new SharedArrayBuffer(4)) },
  );
  const [port] = (await once(worker, 'message')) as [number];
  const fillers = [1, 2].map(() => connect(port, '127.0.0.1'));
  await Promise.all(fillers.map((filler) => once(filler, 'connect')));
  onTestFinished(async () => {
    for (const filler of fillers) filler.destroy();
    await worker.terminate();
  });
  return port;
}

test('a slow address still wins after the other one has failed', async () => {
  const resolve = resolving('127.0.0.1', '::1');
  const port = await distantPort();
  const socket = await connectTcp({ host: 'far.test', port, resolve, timeoutMs: 100_000 });
  expect(socket.remoteAddress).toBe('127.0.0.1');
  socket.destroy();
});

test('code that opens its own socket reaches a slow address too', async () => {
  const port = await distantPort();
  const options = racing(port, resolving('127.0.0.1', '::1'));
  const socket = connect({ host: 'far.test', port, ...options });
  await once(socket, 'connect');
  expect(socket.remoteAddress).toBe('127.0.0.1');
  socket.destroy();
});

test('a driver’s socket connects by port and name', async () => {
  const target = await startRawTarget((socket) => socket.end('hello'));
  onTestFinished(() => target.close());
  const socket = new RacingSocket().connect(target.port, 'localhost');
  expect(String(await once(socket, 'data'))).toBe('hello');
});

test('a failure names each address and its cause', async () => {
  const [port, resolve] = [await closedPort(), resolving('127.0.0.1', '::1')];
  await expect(connectTcp({ host: 'far.test', port, resolve })).rejects.toMatchObject({
    code: 'ECONNREFUSED',
    message: expect.stringMatching(
      /^cannot connect to far\.test:\d+: connection refused \(ECONNREFUSED\) at 127\.0\.0\.1, .+ at ::1$/,
    ) as string,
  });
});

test('silence of the host or of the name server ends at the time limit', async () => {
  const target = await startFullTarget();
  onTestFinished(() => target.close());
  await expect(connectTcp({ ...target, timeoutMs: 50 })).rejects.toThrow('no answer in time');
  const resolve = () => new Promise<never>(() => undefined);
  await expect(connectTcp({ host: 'far.test', port: 1, resolve, timeoutMs: 50 })).rejects.toThrow(
    'cannot resolve far.test: no answer in time',
  );
});
