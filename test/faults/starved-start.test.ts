/** A stack comes back from a power cut with a twentieth of a core, while many of its monitors are down. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readFile, rm, rmdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { startTarget } from '../support/target.ts';

const SLOWLY = { timeout: 1_200_000, interval: 1_000 };
const [HIERARCHY, QUOTA, NO_QUOTA] = existsSync('/sys/fs/cgroup/cpu/cpu.cfs_quota_us')
  ? ['/sys/fs/cgroup/cpu', 'cpu.cfs_quota_us', '-1']
  : ['/sys/fs/cgroup', 'cpu.max', 'max'];
const group = join(HIERARCHY, `tm-starved-${process.pid}`);

const cutPower = () =>
  until('the group to be empty', async () => {
    const pids = (await readFile(join(group, 'cgroup.procs'), 'utf8')).match(/\d+/g) ?? [];
    for (const pid of pids) process.kill(Number(pid), 'SIGKILL');
    return pids.length === 0;
  });

async function prepareStack() {
  const folder = await mkdtemp(join(tmpdir(), 'tm-starved-'));
  await chmod(folder, 0o755);
  const [receiver, down, up, shop] = await Promise.all([
    startReceiver(),
    startTarget(),
    startTarget(),
    startTarget(),
  ]);
  onTestFinished(async () => {
    await cutPower();
    await Promise.all([receiver, down, up, shop].map((one) => one.close()));
    await rm(folder, { recursive: true });
  });
  down.fail('all');
  const sites = Array.from({ length: 19 }, (_, i) => ({
    id: `site-${i}`,
    url: `${(i < 8 ? down : up).url}${i}`,
  }));
  const monitors = [...sites, { id: 'shop', url: shop.url }];
  const notifications = [{ id: 'ops', type: 'webhook', url: receiver.url }];
  const file = join(folder, 'monitors.json');
  await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', notifications, monitors }));
  const env = {
    TMPDIR: folder,
    TM_CACHE_DIR: resolve(import.meta.dirname, '../../.cache'),
    TM_HTTP_ADDR: `127.0.0.1:${await freePort()}`,
    TM_CANARIES: `tcp://${new URL(up.url).host}`,
  };
  async function start(): Promise<TestProcess> {
    const args = ['up', '--monitors', file, '--data', join(folder, 'data')];
    const inGroup = ['sh', '-c', 'echo $$ > "$0/cgroup.procs" && exec "$@"', group];
    const stack = new TestProcess('stack', CLI, env, args, inGroup);
    await expect
      .poll(() => stack.log.includes('is running.') || !stack.isRunning, SLOWLY)
      .toBe(true);
    expect(stack.log).toContain('is running.');
    return stack;
  }
  return { receiver, shop, start };
}

test(
  'it starts once, blames nobody else, and is not silent',
  { tags: 'long' },
  async ({ skip }) => {
    await mkdir(group).catch(() => skip('needs root, for a cgroup of Linux'));
    onTestFinished(() => rmdir(group));
    skip(!existsSync(join(group, QUOTA)), 'needs the CPU controller of cgroups');
    const { receiver, shop, start } = await prepareStack();
    const listPaged = () =>
      receiver.notifications.flatMap(({ type, monitor }) =>
        type === 'incident.opened' ? monitor?.id : [],
      );
    await start();
    await expect.poll(listPaged).toHaveLength(8);

    await cutPower();
    // Microseconds in each 100 ms.
    await writeFile(join(group, QUOTA), '5000');
    const stack = await start();
    shop.fail('all');
    // Agents that stall abstain, so the page may have to wait for the CPU.
    const hasWarned = () =>
      receiver.notifications.some(({ type }) => type === 'monitoring.failing');
    await expect.poll(() => hasWarned() || listPaged().includes('shop'), SLOWLY).toBe(true);
    await writeFile(join(group, QUOTA), NO_QUOTA);
    await expect.poll(listPaged).toContain('shop');

    expect(new Set(listPaged()).size).toBe(9);
    expect(stack.log).toContain('still waiting: coordinator');
    expect(stack.log).not.toContain('is started again');
    expect(receiver.notifications.filter(({ topic }) => topic === 'database.away')).toEqual([]);
  },
);
