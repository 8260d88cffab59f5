import { expect, test } from 'vitest';
import { execSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { commandNameOf, readSettings } from '../../../cli-base/src/settings.ts';
import { scratchFolder } from '../support/harness.ts';
import { hideFromGit } from '../../../cli-base/src/data-folder/files.ts';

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
  await mkdir(join(cwd, 'mine'));
  for (const file of ['monitors.yaml', 'mine/admin.token']) await writeFile(join(cwd, file), '');
  execSync('git init -q', { cwd });
  for (const folder of [cwd, join(cwd, 'mine')]) await hideFromGit(folder);
  expect(String(execSync('git status --short -uall', { cwd }))).toBe('?? monitors.yaml\n');
});
