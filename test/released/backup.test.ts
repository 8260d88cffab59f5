/** Each release's data is backed up as it is, restored, run by `up`, and backed up and restored again. */
// @module-tag scenario
import { execFileSync } from 'node:child_process';
import { chmod, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { createTestDatabase, testNatsBinary } from '@trustmonitor/testkit';
import { closedPort, freePort } from '@trustmonitor/testkit/targets';
import pg from 'pg';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { succeed } from '../support/installed.ts';
import { Outages } from '../support/outages.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { reapAtExit } from '../support/reaper.ts';
import { confirmedDate, sampleNewest, VERSIONS } from './program.ts';

/** Returns the URL of the database. */
async function unpack(version: string, folder: string): Promise<string> {
  const recorded = join(import.meta.dirname, 'data', version);
  const sql = gunzipSync(await readFile(join(recorded, 'database.sql.gz')))
    .toString()
    .replaceAll('127.0.0.1:9/', `127.0.0.1:${await closedPort()}/`)
    .replaceAll(/^\\.*$/gm, '');
  const { url } = await createTestDatabase();
  const client = new pg.Client(url);
  await client.connect();
  await client.query(sql).finally(() => client.end());
  execFileSync('tar', ['-xzf', join(recorded, 'stack.tar.gz'), '-C', folder]);
  return url;
}

async function up(data: string) {
  const address = `127.0.0.1:${await freePort()}`;
  const env = { TM_HTTP_ADDR: address, TM_NATS_SERVER: await testNatsBinary() };
  const stack = new TestProcess('up', CLI, { ...env, ...confirmedDate() }, ['up', '--data', data]);
  onTestFinished(async () => {
    await stack.end('SIGINT');
  });
  await until('the stack', () => stack.log.includes('first verdict') || !stack.isRunning || null);
  expect(stack.log).toContain('first verdict');
  const continued = await succeed(['log', 'continue', '--data', data]);
  expect(continued.said).toContain('The witnesses have cosigned the continued log');
  const token = await readFile(join(data, 'admin.token'), 'utf8');
  return { stack, api: new ApiClient(`http://${address}`, token.trim()) };
}

test.each(sampleNewest(VERSIONS))(
  'the data of %s survives two backups, with its evidence',
  async (version) => {
    const folder = await mkdtemp(join(tmpdir(), 'tm-released-backup-'));
    reapAtExit(folder);
    onTestFinished(() => rm(folder, { recursive: true }));
    await chmod(folder, 0o755);
    const at = (name: string): string => join(folder, name);
    const backUp = (from: string, env = {}) =>
      succeed(['server', 'backup', at(`${from}.age`), '--data', at(from)], env);
    const restore = (from: string, to: string) =>
      succeed([
        'server',
        'restore',
        at(`${from}.age`),
        '--key',
        at('stack/backup.key'),
        '--data',
        at(to),
      ]);

    await backUp('stack', { DATABASE_URL: await unpack(version, folder) });
    await restore('stack', 'second');
    const second = await up(at('second'));
    await backUp('second');
    await second.stack.end('SIGINT');
    await restore('second', 'third');
    const { api } = await up(at('third'));

    const outages = new Outages({ api, rootFile: at('stack/root.json') });
    const { body } = await api.call<{ data: { id: string }[] }>('GET', '/v1/incidents');
    expect(await outages.verify(await api.evidence(body.data.at(-1)?.id ?? ''))).toMatchObject({
      code: 0,
    });
    await using target = await outages.watch('next');
    await outages.verdictOf('next', 'up');
    target.fail('all');
    const { id } = await outages.incidentOf('next', 'open');
    expect(await outages.verify(await api.evidence(id))).toMatchObject({ code: 0 });
  },
);
