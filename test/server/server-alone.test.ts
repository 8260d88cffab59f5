// @module-tag scenario
/** The README's `server install` on one machine, in a scratch folder and without a service manager. */
import { execFile } from 'node:child_process';
import { chmod, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { RootFile } from '@trustmonitor/protocol';
import { testNatsBinary } from '@trustmonitor/testkit';
import { closedPort, freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { verifyAny } from '../../packages/evidence/test/fixture/failed.ts';
import { ApiClient } from '../support/api-client.ts';
import { CLI } from '../support/program.ts';
import { reapAtExit } from '../support/reaper.ts';

test('one command installs a server that hands out its tools, and whose own agent proves an outage', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-server-'));
  reapAtExit(folder);
  // PostgreSQL runs as another user when this is root, and has to reach its data.
  await chmod(folder, 0o755);
  const [http, tls, postgres] = await Promise.all(Array.from({ length: 3 }, freePort));
  const env = {
    PATH: process.env['PATH'],
    TM_HTTP_ADDR: `127.0.0.1:${http}`,
    TM_NATS_SERVER: await testNatsBinary(),
  };
  const server = (...words: string[]) =>
    promisify(execFile)(process.execPath, [CLI, 'server', ...words, '--root', folder], { env });
  onTestFinished(async () => {
    await server('stop');
    await rm(folder, { recursive: true, force: true });
  });

  const url = `https://127.0.0.1:${tls}`;
  const { stdout, stderr } = await server(
    'install',
    '--url',
    url,
    '--postgres-port',
    `${postgres}`,
  );
  expect(stderr + stdout).toContain(`Sign in to the console: ${url}/#sign-in=`);

  const read = (name: string) => readFile(join(folder, 'var/lib/trustmonitor', name), 'utf8');
  const api = new ApiClient(`http://127.0.0.1:${http}`, (await read('admin.token')).trim());
  const checksums = await (await fetch(`${api.url}/install/SHA256SUMS`)).text();
  expect(checksums).toMatch(/ cli\.tgz\n[^]* chart\.tgz\n.* monitoring\.tgz\n/);

  const monitor = { id: 'closed', type: 'tcp', host: '127.0.0.1', port: await closedPort() };
  const quick = { interval: '6s', confirm: { rounds: 1, after: '0s' } };
  expect((await api.call('POST', '/v1/monitors', { ...monitor, ...quick })).status).toBe(201);
  const incident = await until('an incident', async () => (await api.incidents('closed')).data[0]);
  expect(incident.regions).toEqual(['local']);
  const root = JSON.parse(await read('root.json')) as RootFile;
  const { checks } = verifyAny(await api.evidence(incident.id), root);
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
});
