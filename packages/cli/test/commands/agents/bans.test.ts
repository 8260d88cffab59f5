/** `bans` and `bans delete`, against a coordinator whose agent reports bans. */
import { randomBytes } from 'node:crypto';
import { requestTraffic } from '@trustmonitor/bus';
import { sealTraffic } from '@trustmonitor/evidence';
import { makeUuid7, type TrafficBan, type TrafficReport } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { NETWORK } from '../../../../coordinator/test/support/keys.ts';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { tm } from '../../support/harness.ts';

const network = await testNetwork();
await network.start();
const env = { TM_URL: network.api.url, TM_TOKEN: await network.token() };
const bans = (...args: string[]) => tm(['bans', ...args], { env });

const banOf = (client: string, service: string): TrafficBan => ({
  id: makeUuid7(Date.now(), randomBytes(10)),
  service,
  client,
  reason: 'A flood',
  offence: 4,
  dryRun: false,
  startedAt: '2020-01-01T00:00:00.000Z',
  until: null,
  error: null,
});

let seq = 0;

/** Returns the bans that the agent is told to lift. */
async function report(changed: TrafficBan[], lifted: string[] = []) {
  const { bus, keys } = network.agent('eu-1');
  seq += 1;
  const id = makeUuid7(seq, randomBytes(10));
  const body: TrafficReport = {
    v: 1,
    network: NETWORK,
    agent: 'eu-1',
    id,
    seq,
    sums: [],
    bans: { changed, lifted },
  };
  const receipt = await requestTraffic(bus, 'eu-1', sealTraffic(body, keys.signer), 120_000);
  return receipt.bans?.lift.toSorted();
}

/** The state, client and service of each row. */
async function list(...args: string[]) {
  const { stdout } = await bans(...args);
  const rows = stdout.matchAll(/^\S+ +(\w+) +([\d.]+) +(\w+) +eu-1 .* A flood$/gm);
  return Array.from(rows, (row) => row.slice(1).join(' ')).toSorted();
}

test('bans are listed, and lifted by their client or their id', async () => {
  network.showLogsOnFailure();
  const [shop, blog] = [banOf('203.0.113.7', 'shop'), banOf('203.0.113.7', 'blog')];
  const other = banOf('203.0.113.8', 'shop');
  await report([shop, blog, other]);
  expect(await list('--service', 'shop')).toEqual([
    'active 203.0.113.7 shop',
    'active 203.0.113.8 shop',
  ]);

  expect((await bans('delete', '203.0.113.7')).code).toBe(EXIT.ok);
  expect(await report([])).toEqual([shop.id, blog.id].toSorted());
  await report([], [shop.id, blog.id]);
  expect(await list()).toEqual(['active 203.0.113.8 shop']);
  expect((await bans('delete', '203.0.113.7')).stderr).toContain('no open ban matches 203.0.113.7');

  expect((await bans('delete', other.id)).code).toBe(EXIT.ok);
  expect(await list('--all')).toEqual([
    'lifted 203.0.113.7 blog',
    'lifted 203.0.113.7 shop',
    'lifting 203.0.113.8 shop',
  ]);
});
