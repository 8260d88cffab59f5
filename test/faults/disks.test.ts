/** A whole stack on a small disk, with two agents on their own: the disks fill, and the coordinator hangs. */
// @module-tag scenario
// @module-tag alone
// @module-tag soak
import { spawnSync } from 'node:child_process';
import { chmod, mkdtemp, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFailed, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { promisedMs, say } from './support/scale.ts';
import { DOWN, Truth, UP } from './support/truth.ts';

/** In a user namespace, PostgreSQL would refuse to run as its root. */
const canMount = spawnSync('unshare', ['-m', 'true']).status === 0;
const [EU, US] = ['stack/agents/eu-west-1', 'stack/agents/us-east-1'];

const [truth, receiver] = await Promise.all([Truth.start(), startReceiver()]);
const folder = await mkdtemp(join(tmpdir(), 'tm-disk-'));
let stack: TestProcess | undefined;
let api: ApiClient;
afterAll(async () => {
  await stack?.end('SIGINT');
  await Promise.all([truth.close(), receiver.close(), rm(folder, { recursive: true })]);
});

/** A path on the stack's disk, which only its own processes have mounted. */
const onDisk = (...names: string[]): string => join(`/proc/${stack?.pid}/root`, folder, ...names);
const summaries = (): string[] => receiver.notifications.map(({ summary }) => summary);

function heard(text: RegExp, limitMs = promisedMs(120_000)): Promise<string> {
  return until(`a message like ${text}`, () => summaries().find((one) => text.test(one)), limitMs);
}

/** The open spool file has room for minutes of results. Without it, the next seal needs a new file. */
async function takeSpoolRoom(agent: string): Promise<void> {
  const spool = onDisk(agent, 'spool');
  await until('the spool file, which a seal may rename', async () => {
    const names = (await readdir(spool)).filter((name) => /\.(spool|tmp)$/.test(name));
    for (const name of names) await rename(join(spool, name), join(spool, `${name}.taken`));
    return true;
  });
}

async function start(): Promise<void> {
  await chmod(folder, 0o755);
  const address = `127.0.0.1:${await freePort()}`;
  const env = {
    TM_DATA_DIR: join(folder, 'stack'),
    TM_CACHE_DIR: resolve(import.meta.dirname, '../../.cache'),
    TM_HTTP_ADDR: address,
  };
  const mount = [
    'mount -t tmpfs -o size=160m,mode=755 tmpfs "$0"',
    ...[EU, US].map((one) => `mount --mkdir -t tmpfs -o size=32m,mode=700 tmpfs "$0/${one}"`),
    'exec "$@"',
  ].join(' && ');
  stack = new TestProcess('up', CLI, env, ['up'], ['unshare', '-m', 'sh', '-c', mount, folder]);
  await until(
    'the first verdict',
    () => stack?.log.includes('first verdict') || null,
    promisedMs(120_000),
  );
  const token = await readFile(onDisk('stack', 'admin.token'), 'utf8');
  api = new ApiClient(`http://${address}`, token.trim());
  await api.call('PUT', '/v1/channels/ops', { id: 'ops', type: 'webhook', url: receiver.url });
  for (const id of ['shop', 'blog']) {
    truth.set(id, UP);
    const monitor = { id, name: id, url: truth.urlOf(id), interval: '5s', timeout: '3s' };
    expect((await api.call('POST', '/v1/monitors', monitor)).status).toBe(201);
  }
  await passes();
}

function passes(): Promise<true> {
  return until(
    'the self-check to pass',
    async () => /passed [0-4]s ago/.test(await (await fetch(`${api.url}/readyz`)).text()) || null,
    promisedMs(120_000),
  );
}

/** Waits for one that runs, because a starved one may just be restarting. */
async function signalCoordinator(signal: NodeJS.Signals): Promise<void> {
  await until('a running coordinator', async () => {
    const described = await readFile(onDisk('stack', 'stack.json'), 'utf8');
    const { pids } = JSON.parse(described) as { pids: { coordinator: number } };
    return process.kill(pids.coordinator, signal);
  });
}

/** The notices that the channel has got without their recovery. A forecast may outlast the test. */
function unrecovered(): string[] {
  const failing = new Set<string>();
  for (const { body } of receiver.received) {
    const {
      type,
      topic,
      subjects = [],
    } = body as { type: string; topic?: string; subjects?: string[] };
    if (topic === undefined || topic === 'disk.filling') continue;
    for (const subject of subjects.length === 0 ? [''] : subjects) {
      if (type === 'monitoring.failing') failing.add(`${topic} ${subject}`);
      else failing.delete(`${topic} ${subject}`);
    }
  }
  return [...failing];
}

/** With room again, the outage becomes an incident, and its alert ends only when the outage does. */
async function expectRecovery(monitor: string): Promise<void> {
  await heard(new RegExp(`^${monitor} is down: `));
  await passes();
  await expect.poll(unrecovered).toEqual([`outage.unrecorded ${monitor}`]);
  truth.set(monitor, UP);
  await expect.poll(unrecovered).toEqual([]);
  expect(summaries().join()).not.toContain('backup');
}

const free = (disk: string) => rm(onDisk(disk, 'filler'));

async function fill(disk: string): Promise<void> {
  const file = await open(onDisk(disk, 'filler'), 'w');
  const written = file.writeFile(Buffer.alloc(160 * 1024 * 1024)).finally(() => file.close());
  await expect(written).rejects.toMatchObject({ code: 'ENOSPC' });
}

describe.skipIf(because('needs root', !canMount))('a stack on a small disk', () => {
  beforeAll(start);
  beforeEach(() => {
    onTestFailed(async () => {
      const log = await readFile(onDisk('stack/logs/coordinator.log'), 'utf8').catch(String);
      process.stderr.write([stack?.log, log.slice(-3_000), ...summaries()].join('\n'));
    });
  });

  test('on a full disk, people hear of it and of outages, and everything resumes with room and a restart', async () => {
    expect(summaries(), 'a healthy start sends nothing').toEqual([]);
    for (const disk of [EU, US, '']) await fill(disk);
    truth.set('shop', DOWN);
    const filledAt = performance.now();
    await heard(/the disk of .*stack is full/, promisedMs(60_000));
    say('full disk', `notified after ${Math.round(performance.now() - filledAt)} ms`);
    await heard(/^shop is down.*Not yet recorded/);
    say('full disk', `outage notified after ${Math.round(performance.now() - filledAt)} ms`);
    expect((await fetch(`${api.url}/healthz`)).status).toBe(200);
    expect((await fetch(`${api.url}/readyz`)).status).toBe(503);
    await signalCoordinator('SIGKILL');
    for (const disk of [EU, US, '']) await free(disk);
    await expectRecovery('shop');
    say('full disk', summaries().join('\n'));
  });

  test('agents with a full disk are named, and their outages are notified even if they are most', async () => {
    const before = summaries().length;
    await fill(EU);
    const named = () =>
      summaries()
        .slice(before)
        .find((one) => /^On the agent eu-west-1, the disk of .* is full/.test(one));
    await until('the notice', named, promisedMs(60_000));
    await fill(US);
    for (const agent of [EU, US]) await takeSpoolRoom(agent);
    truth.set('blog', DOWN);
    await heard(/^blog is down.*Not yet recorded, because a disk is full/);
    for (const disk of [EU, US]) await free(disk);
    await expectRecovery('blog');
    say('agents’ disks', summaries().join('\n'));
  });

  test('a coordinator that hangs is restarted, and one message names the time', async () => {
    const gaps = () => summaries().filter((one) => one.startsWith('Not watching from'));
    const before = gaps().length;
    await signalCoordinator('SIGSTOP');
    await until(
      'the restart',
      () => stack?.log.includes('coordinator hung') || null,
      promisedMs(120_000),
    );
    await until(
      'the gap',
      () =>
        gaps()
          .slice(before)
          .find((one) => one.includes('hung or crashed')),
      promisedMs(120_000),
    );
    await passes();
    say('hung coordinator', summaries().join('\n'));
    expect(gaps()).toHaveLength(before + 1);
  });
});
