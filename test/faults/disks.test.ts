/** A whole stack on a small disk of its own: the disk fills, and the coordinator hangs. */
import { spawnSync } from 'node:child_process';
import { chmod, mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { LONG_ONLY, because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFailed, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { until } from '../support/until.ts';
import { isFull, promisedMs, say } from './support/scale.ts';
import { DOWN, Truth, UP } from './support/truth.ts';

/** In a user namespace, PostgreSQL would refuse to run as its root. */
const canMount = spawnSync('unshare', ['-m', 'true']).status === 0;
const LIMIT_MS = 300_000;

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

function heard(text: RegExp, limitMs = 120_000): Promise<string> {
  return until(`a message like ${text}`, () => summaries().find((one) => text.test(one)), limitMs);
}

async function start(): Promise<void> {
  await chmod(folder, 0o755);
  const address = `127.0.0.1:${await freePort()}`;
  const env = {
    TM_DATA_DIR: join(folder, 'stack'),
    TM_CACHE_DIR: resolve(import.meta.dirname, '../../.cache'),
    TM_HTTP_ADDR: address,
  };
  const mount = 'mount -t tmpfs -o size=160m,mode=755 tmpfs "$0" && exec "$@"';
  stack = new TestProcess('up', CLI, env, ['up'], ['unshare', '-m', 'sh', '-c', mount, folder]);
  await until('the first verdict', () => stack?.log.includes('first verdict') || null, 120_000);
  const token = await readFile(onDisk('stack', 'admin.token'), 'utf8');
  api = new ApiClient(`http://${address}`, token.trim());
  await api.call('PUT', '/v1/channels/ops', { id: 'ops', type: 'webhook', url: receiver.url });
  truth.set('shop', UP);
  const monitor = { id: 'shop', name: 'shop', url: truth.urlOf('shop'), interval: '5s' };
  expect((await api.call('POST', '/v1/monitors', { ...monitor, timeout: '3s' })).status).toBe(201);
  await passes();
}

function passes(): Promise<true> {
  return until(
    'the self-check to pass',
    async () => /passed [0-4]s ago/.test(await (await fetch(`${api.url}/readyz`)).text()) || null,
    120_000,
  );
}

async function fill(): Promise<void> {
  const file = await open(onDisk('filler'), 'w');
  const written = file.writeFile(Buffer.alloc(160 * 1024 * 1024)).finally(() => file.close());
  await expect(written).rejects.toMatchObject({ code: 'ENOSPC' });
}

describe.skipIf(because(LONG_ONLY, !isFull) || because('needs root', !canMount))(
  'a stack on a small disk',
  () => {
    beforeAll(start, LIMIT_MS);
    beforeEach(() => {
      onTestFailed(async () => {
        const log = await readFile(onDisk('stack/logs/coordinator.log'), 'utf8').catch(String);
        process.stderr.write([stack?.log, log.slice(-3_000), ...summaries()].join('\n'));
      });
    });

    test(
      'on a full disk, people hear of it and of outages, and everything resumes with room',
      async () => {
        expect(summaries(), 'a healthy start sends nothing').toEqual([]);
        await fill();
        const filledAt = performance.now();
        await heard(/the disk of .* is full/, promisedMs(60_000));
        say('full disk', `notified after ${Math.round(performance.now() - filledAt)} ms`);
        truth.set('shop', DOWN);
        await heard(/^shop is down.*Not yet recorded/);
        say('full disk', `outage notified after ${Math.round(performance.now() - filledAt)} ms`);
        expect((await fetch(`${api.url}/healthz`)).status).toBe(200);
        expect((await fetch(`${api.url}/readyz`)).status).toBe(503);
        await rm(onDisk('filler'));
        await until(
          'the incident',
          () => receiver.notifications.find(({ type }) => type === 'incident.opened'),
          120_000,
        );
        await passes();
        say('full disk', summaries().join('\n'));
        expect(summaries().join()).not.toContain('backup');
      },
      LIMIT_MS,
    );

    test(
      'a coordinator that hangs is restarted, and one message names the time',
      async () => {
        const gaps = () => summaries().filter((one) => one.startsWith('Not watching from'));
        const before = gaps().length;
        const described = await readFile(onDisk('stack', 'stack.json'), 'utf8');
        const { pids } = JSON.parse(described) as { pids: { coordinator: number } };
        process.kill(pids.coordinator, 'SIGSTOP');
        await until('the restart', () => stack?.log.includes('coordinator hung') || null, 120_000);
        await heard(/^Not watching from .* stopped unexpectedly/);
        await passes();
        say('hung coordinator', summaries().join('\n'));
        expect(gaps()).toHaveLength(before + 1);
      },
      LIMIT_MS,
    );
  },
);
