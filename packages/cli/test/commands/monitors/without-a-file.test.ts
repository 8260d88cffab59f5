/** What a newcomer does first: a check without a server, then one monitor and one token. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CheckEvent } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { Value } from 'typebox/value';
import { expect, test } from 'vitest';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { CheckPrinter } from '../../../src/commands/monitors/check/print.ts';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const env = { TM_URL: api.url, TM_TOKEN: await network.token() };
const run = (...args: string[]) => tm(args, { env });
const url = `${api.url}/healthz`;

test('a check runs on this machine, and is suggested without a server', async () => {
  expect((await tm(['check', url])).stderr).toContain('add --local');
  const up = await tm(['check', url, '--local', '--json']);
  const events = up.stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as CheckEvent);
  expect(events.filter((event) => !Value.Check(CheckEvent, event))).toEqual([]);
  const reported = events.find((event) => event.type === 'check.result')!;
  expect([up.code, reported.result.response?.status]).toEqual([EXIT.ok, 200]);
  Object.assign(reported.result.response!, { icmp: { sent: 10, received: 5 } });
  const printer = new CheckPrinter((_colour, text) => text, false);
  expect(printer.render(reported)).toContain('5 of 10 packets returned');
  expect((await tm(['check', url, '--local', '--assert', 'status == 204'])).code).toBe(EXIT.failed);
  expect((await tm(['check', url, '--local', '--from', 'eu'])).code).toBe(EXIT.usage);
});

test('a check names the parts of an address that it does not use', async () => {
  const { host } = new URL(url);
  const { stderr } = await tm(['check', `tcp://me:horse@${host}/a?b`, '--local']);
  expect(stderr).toContain('Left out of the address: the login, the path, the query.');
  expect(stderr).not.toContain('horse');
  expect((await tm(['check', `tcp://${host}/`, '--local'])).stderr).not.toContain('Left out');
});

test('a file is checked whole, and fails if one monitor does', async () => {
  const file = join(await scratchFolder(), 'monitors.yaml');
  const monitors = [
    { name: 'closed', type: 'tcp', host: '127.0.0.1', port: await closedPort(), retries: 0 },
    { name: 'job', type: 'heartbeat', heartbeat: { period: '1h' } },
    { name: 'open', url },
  ];
  // A check needs no channel, and so none of their variables.
  const channels = ['slack', 'webhook'].map((type) => ({ id: type, type, url: '${UNSET}' }));
  await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', channels, monitors }));
  const { code, stdout, stderr } = await tm(['check', '--file', file, '--local']);
  expect(code, stderr).toBe(EXIT.failed);
  expect(stdout).toContain('1 of 2 failed: closed; 1 passed');
  expect(stderr).toContain('not probed: job');
  expect((await tm(['check', '--file', file, '--local', 'open'])).code).toBe(EXIT.ok);
});

test('a monitor is added, paused, resumed and deleted', async () => {
  const added = await run('monitors', 'add', 'shop.example', '--interval', '1h', '--label', 'a=b');
  expect(added.stdout, added.stderr).toBe('Added shop-example, checked every 1h.\n');
  expect((await run('monitors', 'pause', 'shop-example', 'typo')).stderr).toContain('typo');
  expect(await api.monitor('shop-example')).toMatchObject({ enabled: true, labels: { a: 'b' } });
  for (const action of ['pause', 'resume']) {
    await run('monitors', action, 'shop-example');
    expect((await api.monitor('shop-example')).enabled).toBe(action === 'resume');
  }
  await run('monitors', 'delete', 'shop-example');
  expect((await api.call('GET', '/v1/monitors/shop-example')).status).toBe(404);
});

test('a token only reads by default, and ends when it is revoked', async () => {
  const reader = api.as((await run('tokens', 'add', 'ci', '--expires', '90d')).stdout.trim());
  expect((await reader.call('GET', '/v1/monitors')).status).toBe(200);
  expect((await reader.call('DELETE', '/v1/monitors/any')).status).toBe(403);
  await run('tokens', 'delete', 'ci');
  expect((await reader.call('GET', '/v1/monitors')).status).toBe(401);
  for (const _ of [1, 2]) await run('tokens', 'add', 'twin', '--scope', 'gate:ask,checks:run');
  expect((await run('tokens', 'delete', 'twin')).stderr).toContain('2 tokens have that name');
  expect((await run('tokens')).stdout.match(/twin +active +gate:ask, checks:run/g)).toHaveLength(2);
});
