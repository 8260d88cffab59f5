/** Backups in a real S3-compatible server, SeaweedFS, which checks every signature. */
// @module-tag scenario
// @module-tag soak
import { spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { AwsClient } from 'aws4fetch';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { openDatabase } from '../../packages/coordinator/src/platform/store/database.ts';
import { migrate } from '../../packages/coordinator/src/platform/store/migrate.ts';
import { succeed, trustmonitor } from '../support/installed.ts';
import { reapAtExit } from '../support/reaper.ts';

const [accessKey, secretKey] = ['backups', 'a/secret+key'];

async function startSeaweed(folder: string): Promise<string> {
  const identities = [{ name: 'tm', credentials: [{ accessKey, secretKey }], actions: ['Admin'] }];
  await writeFile(join(folder, 's3.json'), JSON.stringify({ identities }));
  const ports = new Map<string, number>();
  for (const part of ['master', 'volume', 'filer', 's3']) {
    for (const flag of ['port', 'port.grpc']) ports.set(`${part}.${flag}`, await freePort());
  }
  const weed = spawn(
    'weed',
    [
      ...['server', `-dir=${folder}`, '-ip=127.0.0.1', '-ip.bind=127.0.0.1', '-s3'],
      ...[`-s3.config=${folder}/s3.json`, '-master.volumeSizeLimitMB=100', '-volume.max=30'],
      ...['-master.telemetry=false', '-s3.port.iceberg=0'],
      ...[...ports].map(([flag, port]) => `-${flag}=${port}`),
    ],
    { cwd: folder, stdio: 'ignore' },
  );
  onTestFinished(async () => {
    if (weed.kill('SIGKILL')) await once(weed, 'exit');
    await rm(folder, { recursive: true });
  });
  return `http://127.0.0.1:${ports.get('s3.port')}`;
}

const isMissing = spawnSync('weed', ['version']).status !== 0;

test.skipIf(because('SeaweedFS is not installed', isMissing))(
  'daily backups go to a bucket in parts, a week of them stays, and the newest is restored',
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'tm-s3-'));
    reapAtExit(folder);
    const endpoint = await startSeaweed(folder);
    const s3 = new AwsClient({ accessKeyId: accessKey, secretAccessKey: secretKey, service: 's3' });
    const put = async (path: string) => (await s3.fetch(endpoint + path, { method: 'PUT' })).ok;
    await until('the bucket', async () => (await put('/bucket')) || null);

    const [from, to] = [await createTestDatabase(), await createTestDatabase()];
    const database = await openDatabase({ url: from.url });
    await migrate(database).finally(() => database.close());
    const [data, large] = [join(folder, 'data'), randomBytes(40 << 20)];
    await mkdir(data);
    await writeFile(join(data, 'root.json'), large);
    const env = {
      AWS_ENDPOINT_URL: endpoint,
      AWS_ACCESS_KEY_ID: accessKey,
      AWS_SECRET_ACCESS_KEY: secretKey,
      DATABASE_URL: from.url,
      TM_BACKUP_TO: 's3://bucket/R&D (eu)/',
    };
    const daily = ['server', 'backup', '--daily', '--data', data];
    const refused = await trustmonitor(daily, { ...env, AWS_SECRET_ACCESS_KEY: 'wrong' });
    expect(refused.said).toContain('HTTP 403 SignatureDoesNotMatch');

    const first = (await succeed(daily, env)).stdout.toString().trim().slice('s3:/'.length);
    const dayOf = (day: number) => first.replace(/\d{8}T/, `2020010${day}T`);
    for (let day = 1; day <= 7; day++) expect(await put(dayOf(day))).toBe(true);
    expect((await succeed(daily, env)).said).toContain('read it back');
    const listed = await (await s3.fetch(`${endpoint}/bucket?list-type=2`)).text();
    expect(listed.match(/2020010\d(?=T\d{6}Z)/g)).toEqual(
      [3, 4, 5, 6, 7].map((n) => `2020010${n}`),
    );

    const where = ['--key', join(data, 'backup.key'), '--data', join(folder, 'new')];
    await succeed(['server', 'restore', env.TM_BACKUP_TO, ...where], {
      ...env,
      DATABASE_URL: to.url,
    });
    expect(large.equals(await readFile(join(folder, 'new/root.json')))).toBe(true);
  },
);
