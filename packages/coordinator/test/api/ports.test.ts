/** The API's port and its connections outlast a reload. */
import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import Fastify from 'fastify';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { ApiPorts } from '../../src/api/ports.ts';
import { testNetwork } from '../support/network.ts';

const network = await testNetwork();

/** A client that keeps one connection. */
function connect(url: string) {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  onTestFinished(() => agent.destroy());
  return async (path: string) => {
    const request = get(`${url}${path}`, { agent });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    const body = await text(response);
    return { status: response.statusCode, body, isReused: request.reusedSocket };
  };
}

test('a client keeps its connection while the coordinator reloads', async () => {
  const { sql } = network;
  const coordinator = await network.start();
  const [ask, before] = [connect(coordinator.url), coordinator.loop()];
  await network.watch('shop');
  await ask('/healthz');
  // A new connection then finds that the database lacks the coordinator's last commit.
  await sql.rows('delete from turn');
  await sql.rows(
    `select pg_terminate_backend(pid) from pg_stat_activity
      where datname = current_database() and application_name = 'trustmonitor-coordinator'`,
  );
  await until('the reload', () => coordinator.loop() !== before);
  expect(await ask('/healthz')).toMatchObject({ status: 200, isReused: true });
});

test('a request goes to the newest API, an older one answers those that it has, and the last closes the port', async () => {
  const addresses = { httpHost: 'localhost', httpPort: await freePort() };
  const ports = new ApiPorts(addresses, pino({ level: 'silent' }));
  const held: ((body: string) => void)[] = [];
  const create = (name: string) =>
    Fastify()
      .get('/', () => name)
      .get('/held', () => new Promise((resolve) => void held.push(resolve)));
  const [old, failed, next] = [create('old'), create('failed'), create('next')];
  const url = await ports.leadTo(old);
  const ask = connect(url);
  await ports.leadTo(failed);
  await ports.retire(failed);
  expect(await ask('/'), 'after a reload that failed').toMatchObject({ body: 'old' });

  const slow = connect(url)('/held');
  const answer = await until('the slow request', () => held[0]);
  expect(await ports.leadTo(next)).toBe(url);
  const retired = ports.retire(old);
  answer('late');
  await retired;
  expect(await slow).toMatchObject({ body: 'late' });
  expect(await ask('/')).toMatchObject({ body: 'next', isReused: true });

  await ports.retire(next);
  await expect(connect(url)('/')).rejects.toMatchObject({ code: 'ECONNREFUSED' });
});
