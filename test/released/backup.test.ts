/** Each release's own backup is restored. Its data also survives two backups by the current program. */
// @module-tag scenario
import { execFileSync } from 'node:child_process';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { createTestDatabase, testNatsBinary } from '@trustmonitor/testkit';
import { closedPort, freePort } from '@trustmonitor/testkit/targets';
import { Encrypter, identityToRecipient } from 'age-encryption';
import pg from 'pg';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { createBackupKey } from '../../packages/supervisor/src/stack/backup-key.ts';
import { ApiClient } from '../support/api-client.ts';
import { succeed } from '../support/installed.ts';
import { sampleFirst } from '../support/long-run.ts';
import { Outages } from '../support/outages.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { reapAtExit } from '../support/reaper.ts';
import { confirmedDate, isBefore, locateRecorded, readDump, VERSIONS } from './recorded.ts';

/** Returns the URL of the database. */
async function unpack(version: string, folder: string): Promise<string> {
  const sql = readDump(version)
    .replaceAll('127.0.0.1:9/', `127.0.0.1:${await closedPort()}/`)
    .replaceAll(/^\\.*$/gm, '');
  const { url } = await createTestDatabase();
  const client = new pg.Client(url);
  await client.connect();
  await client.query(sql).finally(() => client.end());
  execFileSync('tar', ['-xzf', locateRecorded(version, 'stack.tar.gz'), '-C', folder]);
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

/** Returns the path of a name in the new folder. */
async function makeFolder(): Promise<(name: string) => string> {
  const folder = await mkdtemp(join(tmpdir(), 'tm-released-backup-'));
  reapAtExit(folder);
  onTestFinished(() => rm(folder, { recursive: true }));
  await chmod(folder, 0o755);
  return (name) => join(folder, name);
}

/** Backups came with 0.3.0. */
const WITH_BACKUPS = VERSIONS.filter((version) => !isBefore(version, '0.3.0'));

/** Restores the release's backup into the folder `stack`. */
async function restoreRecorded(version: string): Promise<(name: string) => string> {
  const at = await makeFolder();
  const [identity, encrypter] = [await createBackupKey(), new Encrypter()];
  encrypter.addRecipient(await identityToRecipient(identity));
  const archive = gunzipSync(await readFile(locateRecorded(version, 'backup.tar.gz')));
  await writeFile(at('backup.age'), await encrypter.encrypt(archive));
  await writeFile(at('backup.key'), `${identity}\n`, { mode: 0o600 });
  const key = ['--key', at('backup.key')];
  await succeed(['server', 'restore', at('backup.age'), ...key, '--data', at('stack')]);
  return at;
}

test.each(WITH_BACKUPS)('a backup by %s is restored, with its keys', async (version) => {
  const at = await restoreRecorded(version);
  for (const name of ['stack/root.json', 'stack/secret.key', 'stack/keys/log.key']) {
    const recorded = execFileSync('tar', ['-xzOf', locateRecorded(version, 'stack.tar.gz'), name]);
    expect(await readFile(at(name), 'utf8'), name).toBe(recorded.toString());
  }
});

test.each(sampleFirst(WITH_BACKUPS))(
  'a server runs on a backup by %s, and has the evidence of its incidents',
  async (version) => {
    const at = await restoreRecorded(version);
    const { api } = await up(at('stack'));
    const outages = new Outages({ api, rootFile: at('stack/root.json') });
    const answers = await readFile(locateRecorded(version, 'answers.json'), 'utf8');
    const ids = Object.keys(JSON.parse(answers) as object).flatMap(
      (path) => /incidents\/(.+)/.exec(path)?.[1] ?? [],
    );
    expect(ids.length).toBeGreaterThan(1);
    for (const id of ids)
      expect(await outages.verify(await api.evidence(id))).toMatchObject({ code: 0 });
  },
);

test.each(sampleFirst(VERSIONS.toReversed()))(
  'the data of %s survives two backups, with its evidence',
  async (version) => {
    const at = await makeFolder();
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

    await backUp('stack', { DATABASE_URL: await unpack(version, at('')) });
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
