/** `maintenance run` against a coordinator. */
import type { MaintenanceResource, MonitorResource } from '@trustmonitor/protocol';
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
const listWindows = async () =>
  (await api.get<{ data: MaintenanceResource[] }>('/v1/maintenance')).data;
const listStates = async () => (await listWindows()).map((one) => one.state);
const rename = async (name: string) =>
  expect((await tm(['monitors', 'edit', 'shop', '--name', name], { env })).code).toBe(0);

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
  expect(limited.stderr).toMatch(/Waiting for shop .* until \d.* Ctrl-C stops waiting/);
  expect(await listStates()).not.toContain('running');
});

test('a running window has a lease, is not exported, and outlasts a rename', async () => {
  await rename('Old name');
  const running = run('--monitor', 'Old name', ...exitWith(0));
  const { id } = await until('the lease', async () =>
    (await listWindows()).find(({ leaseUntil }) => leaseUntil !== undefined),
  );
  await rename('shop');
  expect((await api.get<MonitorResource>('/v1/monitors/shop')).inMaintenance?.window).toBe(id);
  const exported = await tm(['export', '--maintenance'], { env });
  expect([exported.code, exported.stdout.includes(id)]).toEqual([0, false]);
  await network.trigger('shop', 'up');
  expect((await running).stderr).toContain('The monitors are up.');
  expect(await listStates()).not.toContain('running');
});

test('a paused monitor is not called up', async () => {
  await api.create('lab', { enabled: false });
  const { stderr } = await run('--monitor', 'lab', ...exitWith(0));
  expect(stderr).toContain('not checked: lab.');
  expect(stderr).not.toContain('are up');
});

test('a selector that matches nothing runs nothing, and adds no window', async () => {
  const before = await listStates();
  const refused = await run('--monitor', 'shop', '--monitor', 'shpo', ...exitWith(42));
  expect([refused.code, refused.stderr]).toEqual([3, expect.stringContaining('matches shpo')]);
  const add = ['maintenance', 'add', '--for', '10m', '--reason', 'deploy', '--monitor'];
  expect((await tm([...add, 'shpo'], { env })).code).toBe(3);
  expect((await tm([...add, 'shop', '--monitor', 'shpo'], { env })).code).toBe(3);
  expect((await run('--all', '--for', '30s', ...exitWith(42))).stderr).toContain('--for 30s is');
  expect(await listStates()).toEqual(before);
  for (let i = 0; i < 2; i++) expect((await tm([...add, 'shop'], { env })).code).toBe(0);
});

test('the command runs while the server is away', async () => {
  const away = { ...env, TM_URL: `http://127.0.0.1:${await closedPort()}` };
  const stopped = { TM_DATA_DIR: `${import.meta.dirname}/no-stack` };
  for (const settings of [away, stopped]) {
    const ran = await tm(['maintenance', 'run', '--all', ...exitWith(7)], { env: settings });
    expect([ran.code, ran.stderr]).toEqual([7, expect.stringContaining('No alerts are held')]);
  }
});
