/** What a coordinator does so that its loss is noticed, and can be undone. */
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { machineId } from '@trustmonitor/bus';
import { proveRecoveryFile } from '@trustmonitor/evidence';
import { loadSigner, saveSigner } from '@trustmonitor/evidence/node';
import type {
  RecoveryFileResource,
  RecoveryResource,
  SystemResource,
} from '@trustmonitor/protocol';
import { backupFindings, lastResortFindings } from '@trustmonitor/protocol/diagnosis';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { recordBackup, unsealRootKey } from '../../../src/platform/backups/index.ts';
import { openSecretBox, SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { ApiClient } from '../../support/api-client.ts';
import { testNetwork, THREE } from '../../support/network.ts';

const network = await testNetwork([...THREE, { agent: 'za-1', region: 'za', group: 'za' }], {
  movesClock: true,
});
const at = (name: string): string => join(network.keys.folder, name);
const [rootKeyFile, backupKeyFile] = [at('copy.pem'), at('backup.key')];
await writeFile(backupKeyFile, 'AGE-SECRET-KEY-1FIRST\n');
await network.start({ rootKeyFile, backupKeyFile, deadManIntervalMs: 200 });

const pings: string[] = [];
const outside = createServer(({ url = '' }, response) => {
  pings.push(url);
  response.writeHead(url.includes('unknown') ? 404 : 204).end();
}).listen(0, '127.0.0.1');
await once(outside, 'listening');
afterAll(() => void outside.close());
const host = `127.0.0.1:${(outside.address() as AddressInfo).port}`;

const post = <T>(path: string, body: object, api = network.api) =>
  api.call<T>('POST', `/v1/recovery/${path}`, { body });
const show = async () => (await network.api.call<RecoveryResource>('GET', '/v1/recovery')).body;
const system = async () => (await network.api.call<SystemResource>('GET', '/v1/system')).body;
async function levels(): Promise<string[]> {
  const seen = await system();
  return [...backupFindings(seen), ...lastResortFindings(seen)].map((f) => `${f.level} ${f.name}`);
}

test('nothing is ok until the file has come back, and then the API hands out no other', async () => {
  const last = { at: new Date().toISOString(), place: 's3://b/1', bytes: 1, isReadBack: true };
  await recordBackup(network.config.databaseUrl, {
    type: 'made',
    last: { ...last, isOnSameDisk: false },
    isRegular: true,
  });
  expect(await levels()).toEqual(['fail backup key', 'warn backup', 'fail last resort']);
  expect((await post('file', {})).status).toBe(409);

  saveSigner(rootKeyFile, loadSigner(at('root.pem')), 'open sesame');
  expect((await post('file', { passphrase: 'wrong' })).status).toBe(422);
  const scopes = ['read', 'keys:write', 'channels:write', 'tokens:write'];
  const made = await network.api.call<{ token: string }>('POST', '/v1/tokens', {
    body: { name: 'not-admin', scopes },
  });
  const other = new ApiClient(network.api.url, made.body.token);
  expect((await post('file', { passphrase: 'open sesame' }, other)).status).toBe(403);

  const { text } = (await post<RecoveryFileResource>('file', { passphrase: 'open sesame' })).body;
  const box = await openSecretBox(network.config.secretKeyFile);
  expect(unsealRootKey(text, 'file', box)).toBe(await readFile(rootKeyFile, 'utf8'));
  expect(() => unsealRootKey(text, 'file', new SecretBox(Buffer.alloc(32)))).toThrow('another');
  expect(() => proveRecoveryFile(text.replace('1FIRST', '1FIRS'), 'file')).toThrow('was changed');
  expect(() => proveRecoveryFile('AGE-SECRET-KEY-1FIRST\n', 'file')).toThrow('is not a recovery');

  // As a password manager on Windows gives it back.
  const proof = proveRecoveryFile(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'file');
  for (const wrong of [{ backupKeyDigest: '0'.repeat(64) }, { rootKeyId: 'former' }])
    expect((await post('confirmation', { ...proof, ...wrong })).status).toBe(422);
  expect((await post('confirmation', proof)).body).toMatchObject({ isFinished: false });
  expect(await levels()).toEqual(['ok backup key', 'ok backup', 'fail last resort']);
  expect((await post('file', { passphrase: 'open sesame' })).status).toBe(409);
  expect(await network.sql.count('audit', "action = 'recovery_file.downloaded'")).toBe(1);

  await writeFile(backupKeyFile, 'AGE-SECRET-KEY-1SECOND\n');
  expect((await show()).file?.state).toBe('outdated');
  await writeFile(backupKeyFile, 'AGE-SECRET-KEY-1FIRST\n');
});

test('a dead man’s switch is stored only if it answers, stays secret, and is pinged', async () => {
  const set = (url: string) => post<RecoveryResource>('dead-man-switch', { url });
  for (const url of [`http://${host}/unknown`, `${network.config.publicUrl}/ping/a`, 'a.example'])
    expect((await set(url)).status).toBe(422);
  expect((await show()).deadManSwitch).toBeNull();

  const { body } = await set(`http://${host}/planted`);
  expect(body).toMatchObject({ isFinished: true, deadManSwitch: { host, isSetting: false } });
  expect(await levels()).toContain('ok last resort');
  await until('further pings', () => pings.filter((url) => url === '/planted').length > 2);
  const stored = ['dead_man_switch', 'audit'].map((name) => network.sql.rows(`table ${name}`));
  expect(JSON.stringify([body, network.logs, await Promise.all(stored)])).not.toContain('planted');

  await network.api.call('DELETE', '/v1/recovery/dead-man-switch');
  expect(await levels()).toContain('fail last resort');
});

test('two agents on other machines get each channel that does not say otherwise', async () => {
  const url = `http://${host}/hook`;
  for (const channel of [{ id: 'ops' }, { id: 'never', lastResort: [] }]) {
    const body = { ...channel, type: 'webhook', url };
    expect((await network.api.call('PUT', `/v1/channels/${channel.id}`, { body })).status).toBe(
      200,
    );
  }
  async function orders(agent: string): Promise<string[]> {
    const machine = agent === 'ap-1' ? machineId() : agent;
    const report = (digest: string) =>
      network.agent(agent).beat({ lastResort: { digest, machine, unreachable: [] } });
    const { lastResort } = await report('');
    await report(lastResort?.digest ?? '');
    return (lastResort?.orders ?? []).map(({ channel, role }) => `${channel.id} ${role}`);
  }
  const all = async () => {
    const found = [];
    for (const agent of ['ap-1', 'eu-1', 'us-1', 'za-1']) found.push(await orders(agent));
    return found;
  };
  await network.fastForward(10_000);
  await expect.poll(all).toEqual([[], ['ops sender'], ['ops reserve'], []]);
  expect((await show()).isFinished).toBe(true);
});
