/** Connection strings through the bundled program: in `check`, in a file and in the console. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { SignInCode } from '@trustmonitor/protocol';
import { createTestDatabase } from '@trustmonitor/testkit';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import * as real from '../../packages/probes/test/support/real-services.ts';
import { Servers } from '../../packages/probes/test/support/servers.ts';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { NOT_BUILT, releasedProgram } from '../released/program.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { unfold } from '../support/first-sight.ts';
import { startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { CLI } from '../support/program.ts';
import { review } from '../support/review-page.ts';

const { LOGIN, PASSWORD, needs } = real;
const files = new Servers();
const socket = join(files.folder, 'engine.sock');
const engine = createServer((_request, response) => response.end('{"State":{"Running":true}}'));
await once(engine.listen(socket), 'listening');

const network = await startNetwork({
  members: ['eu', 'us'].map((region) => ({ region, group: region })),
  env: (name) => (name === 'eu' ? { TM_CONTAINER_SOCKETS: socket } : {}),
});
const { api, rootFile } = network;
const outages = new Outages(network);

const database = new URL((await createTestDatabase()).url);
const sql = new Sql(database.href);
const role = `monitor-${process.pid}`;
await sql.rows(`create role "${role}" login password '${PASSWORD}'`);
afterAll(async () => {
  await sql.rows(`drop role "${role}"`);
  engine.close();
  await Promise.all([sql.close(), files.close()]);
});
const place = `${database.host}${database.pathname}`;
const postgres = `postgres://${role}:${PASSWORD}@${place}`;

const env = { TM_URL: api.url, TM_TOKEN_FILE: network.adminTokenFile, DB_PASSWORD: PASSWORD };
const run = (program: string, ...args: string[]) =>
  promisify(execFile)(process.execPath, [program, ...args], { env });

needs(
  'mariadbd',
  'mongod',
  'snmpd',
)('the bundled agent has every client', async () => {
  const [mariadb, mongod, snmpd] = [
    await real.startMariadb(),
    await real.startMongod('127.0.0.1'),
    await real.startSnmpd(),
  ];
  const snmp = { authProtocol: 'sha256', privacyPassword: 'private-horse' };
  const device = { url: `snmp://${LOGIN}@127.0.0.1:${snmpd.port}`, snmp };
  const file = files.write(
    'device.yaml',
    JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors: [device] }),
  );
  for (const target of [
    ['--file', file],
    [postgres, '--assert', 'json($.value) == 1'],
    [`mysql://${LOGIN}@127.0.0.1:${mariadb.port}`, '--assert', 'body == "1"'],
    [`mongodb://127.0.0.1:${mongod.port}`],
  ]) {
    const check = () => run(CLI, 'check', ...target).then(({ stdout, stderr }) => stdout + stderr);
    // It rejects until the verdict is up.
    await expect.poll(check, { interval: 500 }).not.toContain(PASSWORD);
  }
});

test('an outage has the server’s words, and the previous release verifies it', async ({ skip }) => {
  const monitors = `apiVersion: trustmonitor/v1
defaults: { interval: 6s, confirm: { rounds: 1, after: 0s } }
monitors:
  - { name: Orders, url: 'postgres://${role}:\${DB_PASSWORD}@${place}' }
  - { name: Web, url: 'docker://web' }
`;
  await run(CLI, 'apply', files.write('monitors.yaml', monitors));
  await outages.verdictOf('orders', 'up');
  // The region without a socket is left out.
  await outages.verdictOf('web', 'up');
  expect((await api.call('GET', '/v1/monitors?type=postgres')).body).toMatchObject({
    data: [{ id: 'orders', spec: { postgres: { password: { secretRef: 'postgres.password' } } } }],
  });

  await sql.rows(`alter role "${role}" nologin`);
  const incident = await outages.incidentOf('orders', 'open');
  await sql.rows(`alter role "${role}" login`);
  expect(incident.reason).toContain(`role "${role}" is not permitted to log in`);
  const evidence = Buffer.from(await api.evidence(incident.id)).toString();
  const payloads = evidence
    .match(/[\w+/=]{100,}/g)!
    .map((text) => Buffer.from(text, 'base64').toString());
  expect([evidence, ...payloads].join()).not.toContain(PASSWORD);

  for (const { log } of network.running.values()) expect(log).not.toContain(PASSWORD);

  const released = releasedProgram();
  if (released === null) return skip(NOT_BUILT);
  const verified = await run(
    released.cli,
    'verify',
    files.write('evidence.json', evidence),
    '--root',
    rootFile,
  );
  expect(verified.stderr).toContain('PASSED');
});

test('a connection string is pasted into the console, and edited without its password', async ({
  skip,
}) => {
  const executablePath = findChromium();
  if (executablePath === null) return skip('there is no chromium here');
  const browser = await startChromium(executablePath);
  onTestFinished(() => browser.close());
  const page = await (await browser.newContext({ baseURL: api.url })).newPage();
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`/#sign-in=${body.code}`);
  await page.getByRole('link', { name: 'Reports' }).waitFor();

  await page.goto('/monitors/new');
  await page.getByLabel('URL or host').fill(postgres);
  await page.getByText('Suggested type: PostgreSQL.').waitFor();
  expect(await page.getByLabel('Name', { exact: true }).inputValue()).toBe(place);
  await page.getByLabel('Name', { exact: true }).fill('Stock');
  await unfold(page, 'Value to check');
  await page.getByLabel('Query').fill('select 42');
  await review(page, 'service-editor');
  await page.getByRole('button', { name: 'Create monitor' }).click();
  await outages.verdictOf('stock', 'up');
  await page.getByText(`postgres://${place}`).first().waitFor();

  await page.goto('/monitors/stock/edit');
  await page.getByPlaceholder('saved; type to replace').waitFor();
  expect(await page.content()).not.toContain(PASSWORD);
  await unfold(page, 'Value to check');
  await page.getByLabel('Query').fill('select 43');
  await review(page, 'service-edit');
  await page.getByRole('button', { name: 'Save changes' }).click();
  await expect
    .poll(async () => (await api.monitor('stock')).spec)
    .toMatchObject({
      url: `postgres://${place}`,
      postgres: {
        username: role,
        query: 'select 43',
        password: { secretRef: 'postgres.password' },
      },
    });
});
