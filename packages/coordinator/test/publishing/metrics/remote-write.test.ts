/** Remote write to a real Prometheus, read back with PromQL. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bucketOf } from '@trustmonitor/alerting';
import { because } from '@trustmonitor/testkit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { readConfig } from '../../../src/config.ts';
import { Receiver } from '../../../src/publishing/metrics/remote-write/receiver.ts';
import { sendRollups } from '../../../src/publishing/metrics/remote-write/rollups.ts';
import { insertMonitor } from '../../support/rows.ts';
import { testStore } from '../../support/database.ts';
import { testNetwork } from '../../support/network.ts';
import { packMinutes } from '../../support/minutes.ts';

const { database } = await testStore();
const network = await testNetwork();
const { signal } = new AbortController();
const at = (minute: number): number => Date.UTC(2020, 0, 1) + minute * 60_000;
const settingsOf = (url: string) => ({ url, authorization: null, tenant: null, intervalMs: 200 });
const many = (length: number) => [
  {
    name: 'many',
    type: 'gauge' as const,
    help: '',
    samples: Array.from({ length }, (_, i) => ({ labels: { z: `"ü\n${i}`, a: '' }, value: i })),
  },
];

async function startPrometheus() {
  const folder = await mkdtemp(join(tmpdir(), 'tm-prometheus-'));
  await writeFile(join(folder, 'config'), '{}');
  const child = spawn('prometheus', [
    `--config.file=${folder}/config`,
    `--storage.tsdb.path=${folder}/data`,
    '--web.listen-address=127.0.0.1:0',
    '--web.enable-remote-write-receiver',
  ]);
  const ended = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await ended;
    await rm(folder, { recursive: true });
  });
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
  const listening = /Listening on.*address=(127\.0\.0\.1:\d+)\s/;
  await expect.poll(() => log).toMatch(listening);
  await expect.poll(() => log).toContain('Server is ready');
  const api = `http://${listening.exec(log)![1]}/api/v1`;
  async function ask(query: string, atMs = Date.now()): Promise<number[]> {
    const body = new URLSearchParams({ query, time: `${atMs / 1_000}` });
    const response = await fetch(`${api}/query`, { method: 'POST', body });
    const { data } = (await response.json()) as { data: { result: { value: [number, string] }[] } };
    return data.result.map(({ value }) => Number(value[1]));
  }
  return { url: `${api}/write`, ask };
}

describe.skipIf(
  because(
    'Prometheus is not installed',
    spawnSync('prometheus', ['--version']).error !== undefined,
  ),
)('Prometheus (Debian package prometheus)', { tags: 'scenario' }, () => {
  test('gets the probe metrics of a running coordinator', async () => {
    const { url, ask } = await startPrometheus();
    await network.start({ remoteWrite: settingsOf(url) });
    onTestFinished(() => network.stop());
    network.voteAll('shop', 'up');
    await network.api.create('shop');
    await expect
      .poll(() => ask('min(probe_success{job="trustmonitor", monitor="shop"})'))
      .toEqual([1]);
  });

  test('gets each settled minute once, also after an outage', async () => {
    const { url, ask } = await startPrometheus();
    await insertMonitor(database, 'shop');
    for (let minute = 0; minute < 10; minute += 1) {
      await database.query(
        `with verdicts as (insert into verdict_minute values ('shop', $1, 2, 0, 0, 1, 0, 0, 0, 0, 0, 0))
         insert into rollup_minute (monitor, region, at, up, down, abstain, slow, total_us, buckets, counts)
         values ('shop', 'eu', $1, 2, 1, 0, 0, 500000, $2, '{1,1}')`,
        [new Date(at(minute)), [100_000, 400_000].map(bucketOf)],
      );
    }
    await packMinutes(database);
    const send = (minute: number, to = url) =>
      sendRollups(
        database,
        new Receiver(settingsOf(to), 'acme', network.log()),
        at(minute),
        signal,
      );
    const sum = (series: string) => ask(`sum_over_time(trustmonitor_rollup_${series}[1h])`, at(20));
    await send(4);
    await expect(send(8, `${url}/gone`)).rejects.toThrow('HTTP 4');
    expect(await sum('checks{verdict="down"}')).toEqual([1]);
    await database.query(`insert into rollup_dirty (minute, monitors) values ($1, '{shop}')`, [
      new Date(at(6)),
    ]);
    await send(20);
    expect(await sum('checks{verdict="down"}')).toEqual([6]);
    await database.query('delete from rollup_dirty');
    await send(20);
    await send(21);
    expect(await sum('probes{network="acme", region="eu", outcome="up"}')).toEqual([20]);
    expect(await sum('duration_sum_seconds')).toEqual([5]);
    expect(await ask('trustmonitor_rollup_duration_max_seconds', at(1))).toEqual([
      expect.closeTo(0.4, 1),
    ]);
  });

  test('gets many series in batches, and what it rejects is dropped', async () => {
    const { url, ask } = await startPrometheus();
    const receiver = new Receiver(settingsOf(url), 'acme', network.log());
    await receiver.send(many(2_500), at(600), signal);
    expect(await ask('count(many)', at(600))).toEqual([2_500]);
    expect(await ask(String.raw`many{z="\"ü\n2499"}`, at(600))).toEqual([2_499]);
    await receiver.send(many(1), at(0), signal);
    expect([...receiver.family.samples].map(({ value }) => value)).toEqual([2, 1, 0]);
  });
});

test('credentials and the tenant are sent as headers, and a refusal is retried', async () => {
  let headers: IncomingHttpHeaders = {};
  const server = createServer((request, response) => {
    ({ headers } = request);
    request.resume().on('end', () => response.writeHead(401, { connection: 'close' }).end('no'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const required =
    'DATABASE_URL TM_NATS_URL TM_NETWORK TM_REPORT_KEY_FILE TM_ROOT_FILE TM_KEYRING_FILE TM_ADMIN_TOKEN_FILE';
  const env = {
    ...Object.fromEntries(required.split(' ').map((name) => [name, 'x'])),
    TM_REMOTE_WRITE_TENANT: 'acme',
  };
  const url = `http://me:p%40ss@127.0.0.1:${(server.address() as AddressInfo).port}/push`;
  const { remoteWrite } = readConfig({ ...env, TM_REMOTE_WRITE_URL: url });
  await expect(
    new Receiver(remoteWrite!, 'n', network.log()).send(many(1), 0, signal),
  ).rejects.toThrow('HTTP 401: no');
  expect(headers).toMatchObject({
    authorization: `Basic ${btoa('me:p@ss')}`,
    'x-scope-orgid': 'acme',
  });
  expect(() => readConfig({ ...env, TM_REMOTE_WRITE_URL: 'prometheus:9090' })).toThrow(
    'TM_REMOTE_WRITE_URL',
  );
});
