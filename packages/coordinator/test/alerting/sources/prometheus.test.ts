// @module-tag scenario
/** A real Prometheus and Alertmanager page the person on call, by the lines that we tell users to paste. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@trustmonitor/testkit/targets';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import { addSource, callOk } from '../../support/sources.ts';

const isMissing = ['prometheus', 'prometheus-alertmanager'].some(
  (program) => spawnSync(program, ['--version']).status !== 0,
);
const network = await testNetwork();
const receiver = await startReceiver();
const folder = await mkdtemp(join(tmpdir(), 'tm-prometheus-'));
afterAll(() => Promise.all([receiver.close(), rm(folder, { recursive: true })]));

function run(program: string, flags: Readonly<Record<string, string>>) {
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const child = spawn(program, args, {
    cwd: folder,
    env: { PATH: process.env['PATH'] },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = once(child, 'exit');
  const running = {
    log: '',
    async stop() {
      child.kill();
      await exited;
    },
  };
  child.stderr.on('data', (chunk: Buffer) => (running.log += chunk.toString()));
  onTestFinished(() => running.stop());
  return running;
}

async function startPrometheus(alertmanager: string) {
  const disk = { isFull: true };
  const exporter = createServer((_request, response) =>
    response.setHeader('content-type', 'text/plain').end(`disk_full ${Number(disk.isFull)}\n`),
  );
  const port = await freePort();
  await once(exporter.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void exporter.close());
  const rules = [
    { alert: 'Watchdog', expr: 'vector(1)' },
    // A slow scrape must not look like a recovery.
    {
      alert: 'DiskFull',
      expr: 'last_over_time(disk_full[5m]) == 1',
      labels: { severity: 'critical', team: 'storage' },
    },
  ];
  const config = {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: ['rules.yml'],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
    scrape_configs: [{ job_name: 'node', static_configs: [{ targets: [`127.0.0.1:${port}`] }] }],
  };
  await writeFile(join(folder, 'rules.yml'), JSON.stringify({ groups: [{ name: 'all', rules }] }));
  await writeFile(join(folder, 'prometheus.yml'), JSON.stringify(config));
  const prometheus = run('prometheus', {
    'config.file': 'prometheus.yml',
    'storage.tsdb.path': 'tsdb',
    'web.listen-address': `127.0.0.1:${await freePort()}`,
    'rules.alert.resend-delay': '3s',
  });
  return { disk, prometheus };
}

/** Every alert also goes to the Alertmanager, which sends it back to both sources. */
async function putOnCall(email: string, alertmanager: string): Promise<void> {
  const { api } = network;
  const person = await joined(api, email, { role: 'editor' });
  const channel = { id: 'phone', type: 'webhook', url: receiver.url };
  await callOk(person, 'POST', '/v1/on-call/me/channels', { by: 'channel', channel });
  const rotation = { id: 'primary', timezone: 'UTC', people: [email], start: '2020-01-06T09:00' };
  await callOk(api, 'PUT', '/v1/rotations/primary', rotation);
  await callOk(api, 'PUT', '/v1/channels/am', {
    id: 'am',
    type: 'alertmanager',
    url: alertmanager,
  });
  await callOk(api, 'PUT', '/v1/routing', {
    groupInterval: '0s',
    notify: ['rotation:primary', 'am'],
  });
}

const SOURCES = ['hook', 'events'];

/** A restart may repeat a delivery under its id. */
function listPages(source: string, text: string) {
  const bodies = [...new Map(receiver.messages.map(({ id, body }) => [id, body])).values()];
  return bodies.filter(
    (body) =>
      JSON.stringify(body).includes(`source:${source}`) && String(body['summary']).includes(text),
  );
}

const awaitPages = (text: string, step: string) =>
  Promise.all(
    SOURCES.map((id) =>
      until(`${text} of ${id} to be ${step}`, () =>
        listPages(id, text).find(({ type }) => type === `warning.${step}`),
      ),
    ),
  );

test.skipIf(because('needs prometheus and prometheus-alertmanager', isMissing))(
  'paged, acknowledged and resolved by webhook and Events API, across a restart of either side',
  { timeout: 240_000 },
  async () => {
    network.showLogsOnFailure();
    const httpPort = await freePort();
    const settings = { httpPort, publicUrl: `http://localhost:${httpPort}` };
    await network.start(settings);
    const { api } = network;
    const address = `127.0.0.1:${await freePort()}`;
    await putOnCall('duty@example.com', `http://${address}`);
    const expectWithin = (time: string) =>
      Promise.all([
        addSource(api, 'hook', { expectWithin: time }),
        addSource(api, 'events', { type: 'pagerduty', expectWithin: time }),
      ]);
    const [hook, events] = await expectWithin('9s');
    await expectWithin('1h');
    const quickly =
      'route:\n  group_by: [alertname]\n  group_wait: 0s\n  group_interval: 1s\n  repeat_interval: 1s';
    await writeFile(
      join(folder, 'alertmanager.yml'),
      `${hook.snippet.replace('route:', quickly)}\n    pagerduty_configs:\n      - ${events.snippet.replace('\n', '\n        ')}\n`,
    );
    const flags = {
      'config.file': 'alertmanager.yml',
      'storage.path': 'state',
      'web.listen-address': address,
      'cluster.listen-address': '',
      'log.level': 'debug',
    };
    const before = run('prometheus-alertmanager', flags);
    const { disk, prometheus } = await startPrometheus(flags['web.listen-address']);

    for (const { acknowledgeUrl, ...page } of await awaitPages('DiskFull', 'opened')) {
      expect(page).toMatchObject({
        severity: 'critical',
        inbound: { labels: { team: 'storage' } },
      });
      await callOk(api.as(null), 'POST', new URL(String(acknowledgeUrl)).pathname);
    }
    await awaitPages('DiskFull', 'acknowledged');

    // Its second flush of our own alerts follows the delivery of the first.
    await until(
      'our alerts to come back',
      () => before.log.split(/msg=flushing alerts="?\[TrustMonitorIncident/).length > 2,
    );

    await before.stop();
    const restartedAtMs = Date.now();
    const after = run('prometheus-alertmanager', flags);
    const isRepeated = `(inbound ->> 'firedAtMs')::bigint > ${restartedAtMs}`;
    await until('repeats', async () => (await network.sql.count('warning', isRepeated)) === 2);

    await network.stop();
    disk.isFull = false;
    await until(
      'a recovery that cannot be delivered',
      () => /DiskFull\S*\[resolved\]/.test(after.log) && after.log.includes('will retry'),
    );
    await network.start(settings);
    await awaitPages('DiskFull', 'resolved');
    for (const id of SOURCES) {
      expect(listPages(id, '').map(({ type }) => type)).toEqual([
        'warning.opened',
        'warning.acknowledged',
        'warning.resolved',
      ]);
    }
    expect(before.log + after.log).not.toContain('unexpected status code 4');

    await prometheus.stop();
    await expectWithin('5s');
    await awaitPages('is silent', 'opened');
  },
);
