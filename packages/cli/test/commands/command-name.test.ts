import { expect, test } from 'vitest';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { commandNameOf } from '../../src/platform/settings.ts';
import { scratchFolder } from '../support/harness.ts';

test('a command on PATH is called by its name', async () => {
  const here = await scratchFolder();
  expect(commandNameOf('/usr/local/bin/trustmonitor', here)).toBe('trustmonitor');
  expect(commandNameOf('/usr/local/bin/tm', here)).toBe('tm');
  const installed = '/opt/trustmonitor/current/packages/cli/bin/trustmonitor.js';
  expect(commandNameOf(installed, here)).toBe('trustmonitor');
});

test('npx is suggested only where it finds the command', async () => {
  const checkout = await scratchFolder();
  const script = join(checkout, 'packages', 'cli', 'dist', 'main.js');
  expect(commandNameOf(script, checkout)).toBe('node packages/cli/dist/main.js');
  const cached = '/home/ada/.npm/_npx/3e9c/node_modules/.bin/trustmonitor';
  expect(commandNameOf(cached, checkout)).toBe(`node ${cached}`);
  const bin = join(checkout, 'node_modules', '.bin');
  await mkdir(bin, { recursive: true });
  await writeFile(join(bin, 'trustmonitor'), '');
  expect(commandNameOf(script, checkout)).toBe('npx trustmonitor');
  expect(commandNameOf(join(bin, 'tm'), join(checkout, 'docs'))).toBe('npx trustmonitor');
  expect(commandNameOf(script, '/')).toBe(`node ${script}`.replace('node /', 'node '));
});
