/** `maintenance run` against a coordinator. */
import type { MaintenanceResource } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { tm } from '../../support/harness.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const env = { TM_URL: api.url, TM_TOKEN: await network.token() };
await network.watch('shop');

const exitWith = (code: number) => ['--', process.execPath, '-e', `process.exit(${code})`];
const run = (...words: string[]) => tm(['maintenance', 'run', ...words], { env });
const listStates = async () =>
  (await api.get<{ data: MaintenanceResource[] }>('/v1/maintenance')).data.map((one) => one.state);

test('each run has a window of its own, and passes the exit code on', async () => {
  for (const code of [0, 3]) {
    const ran = await run('--monitor', 'shop', ...exitWith(code));
    expect([ran.code, ran.stderr]).toEqual([code, expect.stringContaining('The monitors are up.')]);
  }
  expect(await listStates()).toEqual(['over', 'over']);
});

test('the window lasts until the monitor is up again, or --wait is over', async () => {
  await network.trigger('shop', 'down');
  const limited = await run('--monitor', 'shop', '--wait', '1s', ...exitWith(0));
  expect([limited.code, limited.stderr]).toEqual([0, expect.stringContaining('Not up yet: shop.')]);
  expect(await listStates()).not.toContain('running');
  const running = run('--monitor', 'shop', ...exitWith(0));
  await until('the window', async () => (await listStates()).includes('running'));
  await network.trigger('shop', 'up');
  expect((await running).stderr).toContain('The monitors are up.');
  expect(await listStates()).not.toContain('running');
});

test('a selector that matches nothing runs nothing, and adds no window', async () => {
  const before = await listStates();
  const refused = await run('--monitor', 'shpo', ...exitWith(42));
  expect([refused.code, refused.stderr]).toEqual([3, expect.stringContaining('matches shpo')]);
  const add = ['maintenance', 'add', '--for', '10m', '--reason', 'deploy', '--monitor'];
  expect((await tm([...add, 'shpo'], { env })).code).toBe(3);
  expect(await listStates()).toEqual(before);
  for (let i = 0; i < 2; i++) expect((await tm([...add, 'shop'], { env })).code).toBe(0);
});

test('the command runs while the server is away', async () => {
  const away = { ...env, TM_URL: `http://127.0.0.1:${await closedPort()}` };
  const ran = await tm(['maintenance', 'run', '--all', ...exitWith(7)], { env: away });
  expect([ran.code, ran.stderr]).toEqual([7, expect.stringContaining('No alerts are held')]);
});
