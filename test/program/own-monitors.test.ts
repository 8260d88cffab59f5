/** `up --monitors`, whose agents share a process. */
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { because } from '@trustmonitor/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { CLI } from '../support/program.ts';
import { startStack, type Stack } from '../support/stack.ts';

let status = 200;
const target = createServer((_request, response) => response.writeHead(status).end());
const folder = await mkdtemp(join(tmpdir(), 'tm-own-monitors-'));
let stack: Stack;

beforeAll(async () => {
  await once(target.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(target.address() as AddressInfo).port}/`;
  const file = join(folder, 'monitors.json');
  const monitors = [{ id: 'shop', url, interval: '5s', timeout: '4s' }];
  await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors }));
  stack = await startStack('own-monitors', CLI, {}, ['--monitors', file]);
});
afterAll(async () => {
  await stack.end();
  target.close();
  await rm(folder, { recursive: true });
});

const read = (name: string): Promise<string> => readFile(stack.at('stack', name), 'utf8');
const readPids = async () =>
  (JSON.parse(await read('stack.json')) as { pids: Record<string, number> }).pids;
const agentsIn = (pids: Record<string, number>) =>
  ['eu-west', 'us-east', 'ap-south'].map((region) => pids[`agent-${region}-1`]);

test.skipIf(because('needs Linux', process.platform !== 'linux'))(
  'once started, it keeps only its parts running',
  async () => {
    const { stack: own, ...parts } = await readPids();
    const children = async () => {
      const tasks = await readdir(`/proc/${own}/task`);
      const lists = tasks.map((task) => readFile(`/proc/${own}/task/${task}/children`, 'utf8'));
      return new Set((await Promise.all(lists)).join(' ').match(/\d+/g)?.map(Number));
    };
    await expect.poll(children).toEqual(new Set(Object.values(parts)));
    expect(await children()).toHaveLength(4);
  },
);

test('the agents’ process is restarted, and they then confirm an outage', async () => {
  const [before, ...others] = agentsIn(await readPids());
  expect(others).toEqual([before, before]);
  process.kill(before!, 'SIGKILL');
  await until('new ids', async () => !agentsIn(await readPids()).includes(before) || null);

  status = 503;
  const api = new ApiClient(stack.url, (await read('admin.token')).trim());
  await until('the outage', async () => (await api.monitor('shop')).verdict === 'down' || null);
  expect(await stack.process.end('SIGINT')).toBe(0);
  expect((await read('logs/agents.log')).match(/"agent stopped"/g)).toHaveLength(3);
});
