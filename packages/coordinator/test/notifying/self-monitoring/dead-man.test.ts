/** The dead man's switch pings only while the coordinator is deciding. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { closedPort } from '@trustmonitor/testkit/targets';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { DeadMan } from '../../../src/notifying/self-monitoring/dead-man.ts';
import { whyIdle, type DecidingDeps } from '../../../src/core/loop/liveness.ts';
import { testNetwork } from '../../support/network.ts';
import { startPostgresProxy, type PostgresProxy } from '../../support/postgres-proxy.ts';

let proxy!: PostgresProxy;
const network = await testNetwork(undefined, {
  databaseUrl: async (url) => {
    proxy = await startPostgresProxy(url);
    return proxy.url;
  },
});

const beats: string[] = [];
const users = new Set<string | undefined>();
const outside = createServer((request, response) => {
  beats.push(`${request.method} ${request.url}`);
  users.add(request.headers.authorization);
  response.writeHead(204).end();
});
outside.listen(0, '127.0.0.1');
await once(outside, 'listening');
afterAll(async () => {
  await network.close();
  outside.close();
  await proxy.close();
});
beforeEach(() => network.showLogsOnFailure());

async function nextBeats(count: number): Promise<void> {
  const before = beats.length;
  await until(`${count} heartbeats`, () => beats.length >= before + count);
}

test('pings are sent only while decisions can be made', async () => {
  const { port } = outside.address() as AddressInfo;
  const url = `http://127.0.0.1:${port}/ping/secret`;
  await network.start({ deadMan: { url, authorization: 'Basic dTpw' }, deadManIntervalMs: 100 });
  await nextBeats(2);
  expect(new Set(beats)).toEqual(new Set(['POST /ping/secret']));
  expect([...users]).toEqual(['Basic dTpw']);

  proxy.cut();
  const isSilent = ({ msg }: { msg: string }) => msg.includes('switch not pinged');
  const silences = (): number => network.logs.filter(isSilent).length;
  await until('it is left out', () => silences() > 0);
  const [sent, silent] = [beats.length, silences()];
  await until('it is left out again', () => silences() >= silent + 3);
  expect(beats).toHaveLength(sent);
  proxy.restore();
  await nextBeats(2);

  await network.stop();
  const atTheEnd = beats.length;
  expect(JSON.stringify(network.logs)).not.toContain('/ping/secret');
  expect(beats).toHaveLength(atTheEnd);
});

test('a failed ping is logged with its cause, but without the secrets of its URL', async () => {
  const url = `http://user:planted@127.0.0.1:${await closedPort()}/planted`;
  const lines: string[] = [];
  const log = pino({}, { write: (line: string) => void lines.push(line) });
  const whyNot = () => Promise.resolve(null);
  const deadMan = new DeadMan({
    target: () => ({ url, authorization: null }),
    intervalMs: 60_000,
    whyIdle: whyNot,
    log,
  });
  deadMan.start();
  await until('the line', () => lines.length > 0);
  await deadMan.stop();
  expect(JSON.parse(lines[0]!)).toMatchObject({ code: 'ECONNREFUSED' });
  expect(lines.join()).not.toContain('planted');
});

describe('a coordinator does not decide', () => {
  const parts = (changes: {
    loop?: Partial<DecidingDeps['loop']>;
    connected?: boolean;
    isDatabaseUnavailable?: boolean;
    lagMs?: number;
    fails?: boolean;
  }): DecidingDeps => ({
    loop: {
      isFresh: true,
      ownedShards: [0, 1, 2, 3],
      isDatabaseUnavailable: changes.isDatabaseUnavailable ?? false,
      lagMs: changes.lagMs ?? 1_000,
      ...changes.loop,
    },
    bus: { connected: changes.connected ?? true },
    database: {
      query: () =>
        changes.fails === true ? Promise.reject(new Error('away')) : Promise.resolve({} as never),
    },
  });

  test.each([
    ['when its leases may be lost', { loop: { isFresh: false } }, /leases/],
    ['when others have all monitors', { loop: { ownedShards: [] } }, /other coordinators/],
    ['without the broker', { connected: false }, /broker/],
    ['while its decisions wait', { isDatabaseUnavailable: true }, /cannot be written/],
    ['when its loop is stuck', { lagMs: 31_000 }, /31 s overdue/],
    ['without the database', { fails: true }, /database is unavailable/],
  ])('%s', async (_when, changes, why) => {
    expect(await whyIdle(parts(changes))).toMatch(why);
  });

  test('and otherwise it does', async () => {
    expect(await whyIdle(parts({}))).toBeNull();
  });
});
