/** Follows "Move from a single server" of docs/own-servers.md. Only addresses and folders differ. */
// @module-tag scenario
// @module-tag soak
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createTestDatabase, testNatsBinary } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { parseEnvFile } from '../../packages/cli-base/src/data-folder/env-file.ts';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { ApiClient } from '../support/api-client.ts';
import { installNetwork, succeed, trustmonitor } from '../support/installed.ts';
import { Outages } from '../support/outages.ts';
import { TestProcess } from '../support/process.ts';
import { AGENT, COORDINATOR } from '../support/program.ts';
import { startStack } from '../support/stack.ts';
import { startTarget } from '../support/target.ts';

const databases = [await createTestDatabase(), await createTestDatabase()] as const;
const read = (...path: string[]) => readFileSync(join(...path), 'utf8');
const settingsIn = (...path: string[]) => Object.fromEntries(parseEnvFile(read(...path)).values);
const ROOT = join(import.meta.dirname, '../..');

/** The arguments of the manual's command. */
function moveCommand(folder: string, natsPort: number): string[] {
  const [line = ''] =
    /(?<=^ +trustmonitor )server move .*/m.exec(read(ROOT, 'docs/own-servers.md')) ?? [];
  const here: Record<string, string> = {
    acme: folder,
    'tls://nats.example:4222': `nats://127.0.0.1:${natsPort}`,
  };
  return line.split(' ').map((word) => here[word] ?? word);
}

function start(name: string, script: string, env: Record<string, string>): void {
  const child = new TestProcess(name, script, env);
  onTestFailed(() => void process.stderr.write(child.log));
  onTestFinished(() => child.end('SIGTERM').then(() => undefined));
}

async function startBroker(folder: string, port: number): Promise<void> {
  const file = join(folder, 'nats.conf');
  writeFileSync(file, `listen: "127.0.0.1:${port}"\ninclude "nats-trust.conf"\n`);
  const broker = spawn(await testNatsBinary(), ['--config', file], { stdio: 'ignore' });
  onTestFinished(() => void broker.kill());
}

/** With the key files that the systemd unit names. */
function startCoordinator(folder: string, own: Record<string, string>): void {
  const unit = read(ROOT, 'deploy/systemd/trustmonitor-coordinator.service');
  const env = { ...settingsIn(folder, 'coordinator.env'), ...own };
  for (const [, name = '', path = ''] of unit.matchAll(/^Environment=(\w+_FILE)=(.*)$/gm)) {
    env[name] = ['', 'keys']
      .map((sub) => join(folder, sub, basename(path)))
      .find((file) => existsSync(file))!;
  }
  start('coordinator', COORDINATOR, env);
}

function startAgent(folder: string, name: string): void {
  const TM_DATA_DIR = join(folder, 'agents', name);
  start(name, AGENT, { ...settingsIn(TM_DATA_DIR, 'agent.env'), TM_DATA_DIR });
}

test('an installed server moves to two coordinators with its agents, an open incident and its log', async () => {
  const [network, canary] = [await installNetwork([]), await startTarget()];
  onTestFinished(() => network.remove().then(() => canary.close()));
  const { api, at, data } = network;
  const rootKey = [
    '--root-key',
    at('first/etc/trustmonitor/offline/root.key'),
    '--data',
    data('first'),
  ];
  await succeed(['regions', 'add', 'eu-west', ...rootKey]);
  await network.addAgent('first', 'eu-west', 'outside', canary.url);
  await until('its witness key', async () =>
    /agent-witness.*outside|outside.*agent-witness/.exec(
      (await succeed(['keys', 'list', '--data', data('first')])).said,
    ),
  );
  await succeed(['keys', 'vouch', '--voters', 'any', ...rootKey]);
  const rootFile = data('first', 'root.json');
  const outages = new Outages({ api, rootFile });
  const target = await outages.watch('shop', { interval: '3s', timeout: '3s', mode: 'all' });
  onTestFinished(() => target.close());
  await outages.verdictOf('shop', 'up');
  target.fail('all');
  const { id } = await outages.incidentOf('shop', 'open');

  const [folder, natsPort] = [at('acme'), await freePort()];
  await succeed([...moveCommand(folder, natsPort), '--root', at('first')], {
    DATABASE_URL: databases[0].url,
  });
  await startBroker(folder, natsPort);
  // The first one stands in for the proxy at the old address.
  startCoordinator(folder, {
    TM_HTTP_ADDR: new URL(api.url).host,
    TM_TLS_ADDR: new URL(settingsIn(folder, 'coordinator.env')['TM_PUBLIC_URL']!).host,
    TM_TLS_CERT_FILE: join(folder, 'tls/api.pem'),
    TM_TLS_KEY_FILE: join(folder, 'tls/server.key'),
  });
  const second = new ApiClient(`http://127.0.0.1:${await freePort()}`, api.token);
  startCoordinator(folder, { TM_HTTP_ADDR: new URL(second.url).host });
  startAgent(folder, 'local-1');

  expect(await until('the second coordinator', () => second.incident(id))).toMatchObject({
    state: 'open',
  });
  target.fail([]);
  expect(await outages.incidentOf('shop', 'resolved')).toMatchObject({ id });
  await until('both witnesses', async () => {
    const note = await (await fetch(`${api.url}/log/checkpoint`)).text();
    return note.includes('/local-1 ') && note.includes('/outside ');
  });
  expect(await outages.verify(await api.evidence(id))).toMatchObject({ code: 0 });
  // What agents checked without the server arrives behind their live results.
  const audit = await until('the audit', () =>
    succeed(['log', 'audit', '--root', rootFile, '--url', api.url], {
      TM_TOKEN: api.token,
    }),
  );
  expect(audit.said).not.toContain('restore');
});

test('the folder of `up` moves once it is stopped, and a failed move changes nothing', async () => {
  const stack = await startStack('move');
  const { url: DATABASE_URL } = databases[1];
  const sql = new Sql(DATABASE_URL);
  onTestFinished(() => stack.end().then(() => sql.close()));
  const [folder, natsPort, data] = [
    stack.at('acme'),
    await freePort(),
    ['--data', stack.at('stack')],
  ];
  const move = async () =>
    (
      await trustmonitor([...moveCommand(folder, natsPort), ...data, '--url', stack.url], {
        DATABASE_URL,
      })
    ).said;
  expect(await move()).toContain('stop it, and run this command again');
  await stack.process.end('SIGINT');
  await sql.rows('create view incident as select 1 as other');
  expect(await move()).toContain('"incident" already exists');
  await sql.rows('drop view incident');
  expect(await move()).toContain('Moved.');
  expect((await trustmonitor(['up', ...data])).said).toContain('has been moved');

  const movedAt = new Date();
  expect(await sql.count('monitor')).toBeGreaterThan(0);
  await startBroker(folder, natsPort);
  startCoordinator(folder, { TM_HTTP_ADDR: new URL(stack.url).host });
  startAgent(folder, 'eu-west-1');
  await until('its agent', () => sql.count('agent_status', 'last_seen_at > $1', [movedAt]));
});
