/** `login` and the commands around it, against a coordinator. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { terminalOn } from '../../../cli-base/src/output/terminal.ts';
import { readLogins, writeLogins } from '../../../cli-base/src/api/logins.ts';
import { readSettings } from '../../../cli-base/src/settings.ts';
import { quick } from '../../../coordinator/test/support/api-client.ts';
import { testNetwork } from '../../../coordinator/test/support/network.ts';
import { openInvitations } from '../../src/commands/evidence/keys/invited/invitations.ts';
import { programOf } from '../../src/commands/index.ts';
import { runProgram } from '../../src/platform/run.ts';
import { CapturedStream, scratchFolder, tm } from '../support/harness.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const url = api.url.replace(/\/$/, '');
const token = await network.token();
for (const id of ['shop', 'shed', 'blog']) await api.create(id);
const OURS = { 'x-trustmonitor-console': '1' };

/** A machine without a data folder, with these logins. */
async function openLaptop(...logins: { name: string; url: string; token: string }[]) {
  const env = { XDG_CONFIG_HOME: await scratchFolder(), TM_DATA_DIR: '' };
  const settings = { ...readSettings(env, '0', 'trustmonitor'), hasDataFolder: false };
  if (logins.length > 0) await writeLogins(settings, logins);
  const start = (args: string[], more: Partial<typeof settings> = {}) => {
    const [stdout, stderr] = [new CapturedStream(), new CapturedStream()];
    const terminal = terminalOn(stdout, stderr, env);
    const own = { ...settings, dataDirectory: join(env.XDG_CONFIG_HOME, 'data'), ...more };
    const context = { terminal, settings: own, exitCode: 0 as const };
    const done = programOf(context, args)
      .then((program) => runProgram(program, args, context))
      .then((code) => ({ code, stdout: stdout.text, stderr: stderr.text }));
    return Object.assign(done, { stderr });
  };
  return { env, settings, start };
}

const PROD = { name: 'prod', url, token };
const ELSEWHERE = { name: 'staging', url: 'http://127.0.0.1:1', token: 'tm_other' };

test('a sign-in that is approved in the console lasts until logout, and cannot renew itself', async () => {
  const { start, settings } = await openLaptop();
  const login = start(['login', url, '--name', 'prod']);
  const hash = await until('the link', () => /\/login\/(\w{64})/.exec(login.stderr.text)?.[1]);
  const path = `/v1/session/logins/${hash}`;
  const begun = await api.as(null).call('POST', '/v1/session', { body: { token }, headers: OURS });
  const headers = { ...OURS, cookie: begun.headers.get('set-cookie')!.split(';')[0]! };
  expect((await api.as(null).call('PUT', path, { headers })).status).toBe(200);
  expect((await api.as(null).call('PUT', path, { headers })).status).toBe(409);
  expect(await login).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('context is prod'),
  });

  expect((await stat(settings.loginsFile)).mode & 0o777).toBe(0o600);
  const [{ token: secret }] = (await readLogins(settings)) as [typeof PROD];
  expect(login.stderr.text).not.toContain(secret);
  expect((await start(['whoami'])).stdout).toMatch(/Permissions +admin\nSession ends/);
  const next = `/v1/session/logins/${'a'.repeat(64)}`;
  expect((await api.as(secret).call('PUT', next)).status).toBe(403);
  const asCookie = { ...OURS, cookie: `tm_session=${secret}` };
  expect((await api.as(null).call('PUT', next, { headers: asCookie })).status).toBe(401);

  expect((await start(['logout'])).code).toBe(0);
  expect(await readLogins(settings)).toEqual([]);
  expect((await api.as(secret).call('GET', '/v1/session')).status).toBe(401);
});

test('a flag comes first, then a variable, a data folder and the current context', async () => {
  const { start } = await openLaptop(ELSEWHERE, PROD);
  expect((await start(['whoami'])).stderr).toContain('127.0.0.1:1 does not answer');
  const variables = { apiUrl: ELSEWHERE.url, apiToken: 'tm_other' };
  expect((await start(['whoami', '--context', 'prod'], variables)).code).toBe(0);
  expect((await start(['whoami'], { apiUrl: url })).code).toBe(0);
  expect((await start(['context', 'prod'])).stdout).toMatch(/prod .* yes\nstaging/);
  expect((await start(['whoami'])).code).toBe(0);
  expect((await start(['whoami'], { apiToken: 'tm_other' })).code).toBe(4);
  expect((await start(['whoami'], { hasDataFolder: true })).stderr).toContain('no stack runs');
  expect((await start(['whoami', '--context', 'typo'])).stderr).toContain('one of prod, staging');
});

test('a saved token goes to no other server', async () => {
  const { start } = await openLaptop({ ...ELSEWHERE, token });
  expect((await start(['whoami', '--url', url])).stderr).toContain('needs a token');
  for (const path of ['//other.example/x', '/\\other.example', 'https://other.example/'])
    expect((await start(['api', path])).stderr).toContain('must be a path on the server');
});

test('a change names its server once, and a question does not', async () => {
  const { start } = await openLaptop(PROD);
  const { stderr } = await start(['monitors', 'pause', 'shed', 'blog']);
  expect(stderr.match(/^Server: .*/gm)).toEqual([`Server: prod (${url})`]);
  expect(await start(['incidents', '--monitor', 'shop'])).toMatchObject({
    code: 0,
    stderr: 'No incident matches.\n',
  });
});

test('`plan` and `apply` name their server also in a script', async () => {
  const { start, env } = await openLaptop();
  const file = join(env.XDG_CONFIG_HOME, 'monitors.yaml');
  await writeFile(
    file,
    JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors: [quick('cart')] }),
  );
  const script = { apiUrl: url, apiToken: token };
  for (const verb of ['plan', 'apply'])
    expect((await start([verb, file], script)).stderr.split('\n')[0]).toBe(`Server: ${url}`);
  const deleted = await start(['monitors', 'delete', 'cart'], script);
  expect(deleted).toMatchObject({ code: 0, stderr: expect.not.stringContaining('Server:') });
});

test('`api` sends headers, which a PATCH needs', async () => {
  const { start, env } = await openLaptop(PROD);
  const file = join(env.XDG_CONFIG_HOME, 'change.json');
  await writeFile(file, '{"name":"The blog"}');
  const patch = (...headers: string[]) =>
    start(['api', 'monitors/blog', '-X', 'PATCH', '--input', file, '--print', 'name', ...headers]);
  expect((await patch('-H', 'If-Match: *', '-H', 'X-Note: a')).stdout).toBe('The blog\n');
  expect((await patch('-H', 'If-Match: "99"')).code).toBe(1);
  for (const header of ['If-Match', 'A: b\r\nC: d'])
    expect((await patch('-H', header)).stderr).toContain('must be NAME: VALUE');
});

test('invitations on a laptop are apart for each server, and create no data folder', async () => {
  const { settings, env } = await openLaptop();
  const data = join(env.XDG_CONFIG_HOME, 'data');
  const at = (server: string) => openInvitations({ url: server, data }, settings);
  const untilMs = Date.now() + 3_600_000;
  await at(url).add({ region: 'west', id: 'a'.repeat(8), after: '0'.repeat(64), untilMs });
  expect(await at(`${url}/`).list()).toHaveLength(1);
  expect(await at(ELSEWHERE.url).list()).toEqual([]);
  expect(existsSync(data)).toBe(false);
});

test('`api` sends a body, follows pages, and fails with the server’s error', async () => {
  const { start, env } = await openLaptop(PROD);
  const file = join(env.XDG_CONFIG_HOME, 'change.json');
  await writeFile(file, `\uFEFF${JSON.stringify({ ...quick('shop'), name: 'The shop' })}`);
  const changed = await start(['api', 'monitors/shop', '-X', 'put', '--input', file]);
  expect(JSON.parse(changed.stdout)).toMatchObject({ id: 'shop', name: 'The shop' });
  const listed = await start(['api', '/v1/monitors?limit=1', '--paginate', '--print', 'id']);
  expect(listed.stdout).toBe('blog\nshed\nshop\n');
  expect((await start(['api', 'monitors', '--print', 'di'])).stderr).toContain('no field di');
  expect(await start(['api', 'monitors/gone'])).toMatchObject({ code: 3, stdout: '' });
});

test('key commands read the root file from the server, and leave no data folder', async () => {
  const { start, env } = await openLaptop(PROD);
  expect(await start(['keys', 'list'])).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('server’s own word'),
  });
  expect((await start(['keys', 'strict'])).stderr).toContain('there is no root file');
  expect(existsSync(join(env.XDG_CONFIG_HOME, 'data'))).toBe(false);
});

test('bash completes the monitors of the context that the line names', async () => {
  const { env } = await openLaptop(ELSEWHERE, PROD);
  const main = join(import.meta.dirname, '../../src/main.ts');
  const line = `${(await tm(['completion', 'bash'])).stdout}
tm() { "${process.execPath}" "${main}" "$@"; }
COMP_WORDS=(tm monitors show --context prod sh); COMP_CWORD=5
_trustmonitor; echo "\${COMPREPLY[@]}"`;
  const options = { env: { ...env, PATH: process.env['PATH'] } };
  const { stdout } = await promisify(execFile)('bash', ['--norc', '-c', line], options);
  expect(stdout).toBe('shed shop\n');
});
