import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { startFaultProxy } from '@trustmonitor/testkit/faults';
import { until } from '@trustmonitor/testkit/until';
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { connectBus, type Bus, type BusStatus, type Delivery } from '@trustmonitor/bus';
import { testBroker } from './broker.ts';
import { agentClient, coordinatorClient, type TestClient } from './clients.ts';

/** Longer than a test may take, so a request that waits for this timeout fails its test. */
const ENDLESS_MS = 3_600_000;

const agent = agentClient('eu-1', 'eu');
const coordinator = coordinatorClient('coordinator-1');
const stranger = agentClient('stranger', 'eu');
const users = [agent.user, coordinator.user];
const broker = await testBroker({ users });

const open: Bus[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map((bus) => bus.close()));
});

async function connectAs({ client, seed }: TestClient, statuses: BusStatus[] = []): Promise<Bus> {
  const bus = await connectBus({
    url: broker.url,
    client,
    seed,
    onStatus: (status) => statuses.push(status),
  });
  open.push(bus);
  return bus;
}

const text = (data: Uint8Array): string => new TextDecoder().decode(data);
const bytes = (data: string): Uint8Array => new TextEncoder().encode(data);

test('coordinators share a name and a key, and one answers when the other is gone', async () => {
  const replicas = await Promise.all([connectAs(coordinator), connectAs(coordinator)]);
  const received: number[] = [];
  for (const [i, replica] of replicas.entries()) {
    replica.subscribe('tm.v1.beat.*.*', (beat) => {
      received.push(i);
      beat.respond(bytes(`${i}`));
    });
    await replica.flush();
  }
  const agentBus = await connectAs(agent);
  const ask = async () => text(await agentBus.request('tm.v1.beat.eu.eu-1', bytes('{}'), 5_000));
  expect(['0', '1']).toContain(await ask());
  await expect.poll(() => received.toSorted()).toEqual([0, 1]);
  await replicas[0].close();
  expect(await ask()).toBe('1');
});

// The greeting is not encrypted, so the network decides what it says.
test.each([false, true, 1, 'yes', {}])(
  'a tls:// URL sends no plain text after a greeting with tls_available: %j',
  async (value) => {
    const heard = Promise.withResolvers<Buffer | null>();
    const server = createServer((socket) => {
      const info = { proto: 1, headers: true, max_payload: 1024, tls_available: value };
      socket.on('error', () => undefined).write(`INFO ${JSON.stringify(info)}\r\n`);
      socket.on('close', () => heard.resolve(null));
      socket.on('data', (data: Buffer) => {
        heard.resolve(data);
        socket.destroy();
      });
    });
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `tls://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await expect(connectBus({ url, ...agent }, 0)).rejects.toThrow('cannot be used');
    const TLS_HANDSHAKE = 22;
    expect((await heard.promise)?.[0]).toBe(value === false ? undefined : TLS_HANDSHAKE);
  },
);

test('switching goes round all brokers, and never to the one that it leaves', async () => {
  const { hostname: host, port } = new URL(broker.url);
  const proxies = await Promise.all(
    [1, 2, 3].map(() => startFaultProxy({ host, port: Number(port) })),
  );
  for (const proxy of proxies) onTestFinished(() => proxy.close());
  const url = proxies.map((proxy) => proxy.through(broker.url)).join(',');
  const bus = await connectBus({ url, ...agent });
  open.push(bus);
  const visited = [bus.server];
  while (visited.length < 3) {
    await bus.switchServer();
    await until('the connection', () => bus.connected);
    visited.push(bus.server);
  }
  expect(new Set(visited).size).toBe(3);
});

test('a tls:// URL refuses a broker without TLS', async () => {
  const url = broker.url.replace('nats:', 'tls:');
  await expect(connectBus({ url, ...agent }, 0)).rejects.toMatchObject({
    code: 'nats.unavailable',
    cause: { message: expect.stringContaining("does not support 'tls'") },
  });
});

describe('a lost broker', () => {
  test('is reported, comes back, and keeps the subscriptions', async () => {
    const statuses: BusStatus[] = [];
    const jobs: string[] = [];
    const agentBus = await connectAs(agent, statuses);
    const coordinatorBus = await connectAs(coordinator);
    agentBus.subscribe('tm.v1.job.eu', ({ data }) => jobs.push(text(data)), { queue: 'agents.eu' });
    await agentBus.flush();

    await broker.kill();
    await expect.poll(() => agentBus.connected).toBe(false);
    expect(statuses.at(-1)).toEqual({ type: 'disconnected' });
    await broker.restart();
    await expect.poll(() => agentBus.connected && coordinatorBus.connected).toBe(true);

    await until('a job', () => {
      coordinatorBus.publish('tm.v1.job.eu', bytes('after'));
      return jobs.includes('after');
    });
  });

  test('makes sends fail instead of buffering them', async () => {
    const jobs: string[] = [];
    const agentBus = await connectAs(agent);
    const coordinatorBus = await connectAs(coordinator);
    agentBus.subscribe('tm.v1.job.eu', ({ data }) => jobs.push(text(data)));
    await agentBus.flush();

    await broker.kill();
    await expect.poll(() => coordinatorBus.connected || agentBus.connected).toBe(false);
    expect(coordinatorBus.publish('tm.v1.job.eu', bytes('stale'))).toBe(false);
    const request = agentBus.request('tm.v1.beat.eu.eu-1', bytes('{}'), ENDLESS_MS);
    await expect(request).rejects.toMatchObject({ code: 'nats.unavailable' });

    await broker.restart();
    await expect.poll(() => agentBus.connected && coordinatorBus.connected).toBe(true);
    await until('a job', () => {
      coordinatorBus.publish('tm.v1.job.eu', bytes('fresh'));
      return jobs.includes('fresh');
    });
    expect(jobs).not.toContain('stale');
  });

  test('does not hold up closing', async () => {
    const bus = await connectAs(agent);
    await broker.kill();
    await expect.poll(() => bus.connected).toBe(false);
    await bus.close();
    expect(bus.connected).toBe(false);
    await broker.restart();
  });

  test('is awaited at startup, up to the given time', async () => {
    await broker.kill();
    const late = connectAs(agent);
    const refused = connectBus({ url: broker.url, client: 'eu-1', seed: agent.seed }, 0);
    await expect(refused).rejects.toMatchObject({ code: 'nats.unavailable', where: broker.url });
    await broker.restart();
    expect((await late).connected).toBe(true);
  });
});

describe('permissions', () => {
  test('a key the broker does not know is refused at once', async () => {
    const connecting = connectBus({ url: broker.url, ...stranger }, 30_000);
    await expect(connecting).rejects.toThrow(TrustMonitorError);
    await expect(connecting).rejects.toMatchObject({ code: 'nats.unavailable' });
  });

  test('publishing as another agent is reported and not delivered', async () => {
    const statuses: BusStatus[] = [];
    const seen: string[] = [];
    const agentBus = await connectAs(agent, statuses);
    const coordinatorBus = await connectAs(coordinator);
    coordinatorBus.subscribe('tm.v1.result.*.*', ({ subject }) => seen.push(subject));
    await coordinatorBus.flush();

    agentBus.publish('tm.v1.result.3.us-1', bytes('forged'));
    agentBus.publish('tm.v1.result.3.eu-1', bytes('own'));
    await expect.poll(() => seen).toContain('tm.v1.result.3.eu-1');
    await expect.poll(() => statuses.map(({ type }) => type)).toContain('error');
    expect(seen).not.toContain('tm.v1.result.3.us-1');
    expect(agentBus.connected).toBe(true);
  });

  test('subscribing to another region or inbox is reported and receives nothing', async () => {
    const statuses: BusStatus[] = [];
    const overheard: Delivery[] = [];
    const agentBus = await connectAs(agent, statuses);
    const coordinatorBus = await connectAs(coordinator);
    agentBus.subscribe('tm.v1.job.us', (delivery) => overheard.push(delivery));
    agentBus.subscribe('_INBOX.us-1.>', (delivery) => overheard.push(delivery));
    await agentBus.flush();

    coordinatorBus.publish('tm.v1.job.us', bytes('{}'));
    coordinatorBus.publish('_INBOX.us-1.receipt', bytes('{}'));
    await coordinatorBus.flush();
    await agentBus.flush();
    await expect
      .poll(() => statuses.filter(({ type }) => type === 'error').length)
      .toBeGreaterThanOrEqual(2);
    expect(overheard).toEqual([]);
  });

  test('an agent enrolled later gets in after the broker has reloaded', async () => {
    await broker.reload({ users: [...users, stranger.user] });
    const bus = await connectAs(stranger);
    expect(bus.connected).toBe(true);
    await broker.reload({ users });
    await expect.poll(() => bus.connected).toBe(false);
  });
});

test('a handler that throws or rejects is reported, and gets the next message', async () => {
  const statuses: BusStatus[] = [];
  const agentBus = await connectAs(agent, statuses);
  const coordinatorBus = await connectAs(coordinator);
  agentBus.subscribe('tm.v1.job.eu', ({ data }) => {
    if (text(data) === 'throws') throw new Error('throws');
    return Promise.reject(new Error('rejects'));
  });
  await agentBus.flush();
  for (const job of ['throws', 'rejects']) coordinatorBus.publish('tm.v1.job.eu', bytes(job));
  await expect
    .poll(() => statuses.flatMap((one) => (one.type === 'error' ? one.error.cause : [])))
    .toEqual([new Error('throws'), new Error('rejects')]);
});

describe('a link that goes silent', () => {
  async function connectByProxy() {
    const { hostname: host, port } = new URL(broker.url);
    const proxy = await startFaultProxy({ host, port: Number(port) });
    onTestFinished(() => proxy.close());
    const bus = await connectBus({ url: proxy.through(broker.url), ...agent });
    open.push(bus);
    return { proxy, bus };
  }

  test('does not fail the reconnect for a new credential', async () => {
    const { proxy, bus } = await connectByProxy();
    proxy.inject({ timeout: { timeoutMs: 0 } });
    const reconnecting = bus.reconnect();
    proxy.down();
    await expect(reconnecting).resolves.toBeUndefined();
    proxy.heal();
    proxy.up();
    await until('the connection', () => bus.connected);
  });

  test('is given up although the send buffer is full', { tags: 'scenario' }, async () => {
    const { proxy, bus } = await connectByProxy();
    proxy.inject({ timeout: { timeoutMs: 0 } });
    for (let i = 0; i < 40; i++) bus.publish('tm.v1.result.0.eu-1', new Uint8Array(1_000_000));
    await expect.poll(() => proxy.accepted).toBeGreaterThan(1);
    proxy.heal();
    await until('the connection', () => bus.connected);
  });
});

describe('requests', () => {
  test('are answered', async () => {
    const agentBus = await connectAs(agent);
    const coordinatorBus = await connectAs(coordinator);
    coordinatorBus.subscribe('tm.v1.beat.*.*', (delivery) => delivery.respond(bytes('pong')));
    await coordinatorBus.flush();
    expect(text(await agentBus.request('tm.v1.beat.eu.eu-1', bytes('ping'), ENDLESS_MS))).toBe(
      'pong',
    );
  });

  test('time out if the subscriber does not reply', async () => {
    const agentBus = await connectAs(agent);
    const coordinatorBus = await connectAs(coordinator);
    coordinatorBus.subscribe('tm.v1.beat.*.*', () => undefined);
    await coordinatorBus.flush();
    await expect(agentBus.request('tm.v1.beat.eu.eu-1', bytes('ping'), 100)).rejects.toMatchObject({
      code: 'nats.unavailable',
    });
  });

  test('fail at once without a subscriber', async () => {
    const agentBus = await connectAs(agent);
    await expect(
      agentBus.request('tm.v1.beat.eu.eu-1', bytes('ping'), ENDLESS_MS),
    ).rejects.toMatchObject({ code: 'nats.unavailable' });
  });
});
