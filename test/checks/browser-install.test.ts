/** An agent from the installer has no browser until its operator adds one. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { missing, serve } from '../../packages/probes/test/support/browsing.ts';
import { ApiClient } from '../support/api-client.ts';
import { CLI } from '../support/program.ts';
import { startStack } from '../support/stack.ts';

test.skipIf(because(missing, missing !== ''))('`browser on` makes its region vote', async () => {
  const stack = await startStack('browser-install');
  onTestFinished(() => stack.end());
  const api = new ApiClient(
    stack.url,
    (await readFile(stack.at('stack', 'admin.token'), 'utf8')).trim(),
  );
  const run = (file: string, args: readonly string[], env: object) =>
    promisify(execFile)(file, args, { env: { PATH: process.env['PATH'], ...env } });
  const tm = (...args: string[]) =>
    run(process.execPath, [CLI, ...args], { TM_DATA_DIR: stack.at('stack') });
  const machine = { TM_ROOT: stack.at('machine'), TM_AGENT: 'sa-1' };
  const manage = (...args: string[]) =>
    run(stack.at('machine/usr/local/bin/trustmonitor-agent'), args, machine);

  await tm('keys', 'region', 'allow', 'sa-east', '--voting-group', 'ovh');
  const { token } = JSON.parse(
    (await tm('agents', 'add', '--region', 'sa-east', '--json')).stdout,
  ) as { token: string };
  // Its own settings, because the default canaries are on the internet.
  await mkdir(stack.at('machine/etc/trustmonitor'), { recursive: true });
  await writeFile(stack.at('machine/etc/trustmonitor/agent.env'), 'TM_ALLOW_TARGETS=127.0.0.1\n');
  const { stderr } = await run(
    'sh',
    ['-c', `(curl -fsS ${stack.url}/install && echo join ${token}) | sh`],
    machine,
  );
  onTestFinished(async () => {
    await manage('stop');
  });
  expect(stderr).toContain('trustmonitor-agent browser on');

  const url = await serve({ '/': '<script>document.write("Welcome")</script>' });
  const steps = [{ expect: { text: 'Welcome' } }];
  const monitor = { id: 'page', type: 'browser', url, steps, regions: ['sa-east'] };
  expect((await api.call('POST', '/v1/monitors', monitor)).status).toBe(201);
  expect((await api.monitor('page')).unable).toContain('run `trustmonitor-agent browser on`');

  await manage('browser', 'on');
  await expect.poll(async () => (await api.monitor('page')).verdict).toBe('up');
  await manage('browser', 'off');
  expect((await api.monitor('page')).unable).toContain('No region has a browser');
});
