import { expect, test } from 'vitest';
import { execSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { commandNameOf, readSettings } from '../../src/platform/settings.ts';
import { scratchFolder, tm } from '../support/harness.ts';

test('a command on PATH is called by its name', async () => {
  const here = await scratchFolder();
  expect(commandNameOf('/usr/local/bin/trustmonitor', here)).toBe('trustmonitor');
  expect(commandNameOf('/usr/local/bin/tm', here)).toBe('tm');
  const installed = '/opt/trustmonitor/current/packages/cli/bin/trustmonitor.js';
  expect(commandNameOf(installed, here)).toBe('trustmonitor');
});

test("a checkout's command works in a new shell, in another folder", async () => {
  const checkout = join(await scratchFolder(), "Ada's $HOME projects");
  const [script, data] = [join(checkout, 'main.js'), join(checkout, 'my data')];
  await mkdir(checkout);
  await writeFile(script, 'console.log(process.env.TM_DATA_DIR, process.argv[2])');
  const { commandName } = readSettings({}, '0', script, undefined, [
    'up',
    '--no-demo',
    '--data',
    relative('.', data),
  ]);
  expect(String(execSync(`${commandName} status`, { cwd: '/' }))).toBe(`${data} status\n`);
});

test('git is offered nothing of a data folder', async () => {
  const cwd = await scratchFolder();
  const { stderr } = await tm([
    'keys',
    'init',
    '--data',
    join(cwd, 'mine'),
    '--network',
    'acme',
    '--region',
    'eu=a',
  ]);
  const status = execSync('git init -q && git status --short --ignored', { cwd });
  expect(String(status), stderr).toBe('!! mine/\n');
});
