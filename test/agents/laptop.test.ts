// @module-tag scenario
// @module-tag soak
/** A laptop signs with only a login and a copy of the root key. */
import { execFile } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { copyFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import type { JoinTokenResource, SystemResource } from '@trustmonitor/protocol';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { succeed } from '../support/installed.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startStack } from '../support/stack.ts';

const stack = await startStack('laptop', CLI, { TM_CANARIES: 'off' }, ['--no-demo']);
afterAll(() => stack.end());
const token = (await readFile(stack.at('stack/admin.token'), 'utf8')).trim();
const api = new ApiClient(stack.url, token);
const home = stack.at('laptop');
await mkdir(home);
const copyRootKey = () => copyFile(stack.at('stack/keys/root.key'), `${home}/root.key`);
await copyRootKey();

function onLaptop(line: string, input = '') {
  const options = { cwd: home, env: { PATH: process.env['PATH'], HOME: home } };
  return new Promise<{ code: unknown; stdout: string; stderr: string }>((done) => {
    execFile(process.execPath, [CLI, ...line.split(' ')], options, (error, stdout, stderr) =>
      done({ code: error?.code ?? 0, stdout, stderr }),
    ).stdin?.end(input || undefined);
  });
}
await onLaptop(`login ${stack.url} --with-token`, token);

const readVersion = async () =>
  (await api.call<SystemResource>('GET', '/v1/system')).body.keyring.version;

test('it adds a region and vouches for its agent, and its login still works', async () => {
  const added = await onLaptop('regions add west --root-key root.key --json');
  expect(added.code, added.stderr).toBe(0);
  expect((await readdir(home)).toSorted()).toEqual(['.config', 'root.key']);
  expect((await onLaptop('doctor')).stdout).toContain('holds it until an agent joins west');

  const data = ['--data', stack.at('west-1')];
  const invitation = (JSON.parse(added.stdout) as JoinTokenResource).token;
  await succeed(['agent', 'join', '--name', 'west-1', ...data], {}, `${invitation}\n`);
  const agent = new TestProcess('west-1', CLI, { TM_CANARIES: 'off' }, ['agent', ...data]);
  onTestFinished(async () => {
    await agent.end('SIGTERM');
  });
  expect((await onLaptop('regions wait west')).stderr).toContain('its votes count in evidence');
  expect((await onLaptop('keys vouch --root-key root.key')).code).toBe(0);
});

test('it is told that the recovery file signs only on the server', async () => {
  await writeFile(`${home}/recovery.txt`, (await onLaptop('recovery download')).stdout);
  expect((await onLaptop('keys vouch --root-key recovery.txt')).stderr).toMatch(
    /works only on its server[^]*give root\.key/,
  );
});

test('it signs nothing with a foreign key, or for a root file that is not its key’s', async () => {
  await succeed(['keys', 'rotate', 'root', '--data', stack.at('stack')]);
  const before = await readVersion();
  const { privateKey } = generateKeyPairSync('ed25519');
  const pem = privateKey.export({ type: 'pkcs8', format: 'pem' });
  await writeFile(`${home}/other.key`, pem, { mode: 0o600 });
  expect((await onLaptop('regions add east --root-key other.key')).stderr).toContain(
    'not a current root key',
  );

  // Since the rotation, the key ring lists this key, and the root file has the earlier one.
  await copyRootKey();
  for (const line of ['regions add east', 'keys vouch'])
    expect(await onLaptop(`${line} --root-key root.key`)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('your key cannot confirm it and nothing was signed'),
    });
  expect(await readVersion()).toBe(before);
});
