/** `server.env` means the same with and without systemd, and hints fit the installation. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { because } from '@trustmonitor/testkit';
import { expect, test } from 'vitest';
import { parseEnvFile, withValues } from '../../../cli-base/src/data-folder/env-file.ts';
import { placesOf } from '../../../cli-base/src/data-folder/installed-server.ts';
import { backgroundService } from '../../src/server/service/background.ts';
import { programOf, writeWithFolder } from '../../src/server/service/service.ts';
import { changeSettings, ignoredSettings } from '../../src/server/settings-file.ts';
import { scratchFolder, tm } from '../../../cli/test/support/harness.ts';

const URL = 'postgresql://tm:pw@db.example/tm?sslmode=require&application_name=tm';
const CASES: readonly (readonly [written: string, meant: string])[] = [
  [URL, URL],
  ['openid email profile', 'openid email profile'],
  ['  padded \t', 'padded'],
  ['a # not a comment; (or) <this>', 'a # not a comment; (or) <this>'],
  [`it's "text"`, `it's "text"`],
  [String.raw`'a\b "c"' "d" e `, String.raw`a\b "c"de`],
  [String.raw`"a\"b\\c\n"`, String.raw`a"b\c\n`],
  [String.raw`a\\b\ `, String.raw`a\b `],
  ['one\\\ntwo', 'onetwo'],
  ['"one\n# two\\\n three"', 'one\n# two three'],
  ['a=b', 'a=b'],
];
const TEXT = `; A=1\n  # B=2\n${CASES.map(([written], n) => ` V${n} =${written}\n`).join('')}`;
const MEANT = Object.fromEntries(CASES.map(([, meant], n) => [`V${n}`, meant]));

test('values are text, not commands', () => {
  expect(parseEnvFile(TEXT)).toEqual({ values: new Map(Object.entries(MEANT)), ignoredLines: [] });
  expect(parseEnvFile('A=1\nA=$HOME `id`').values.get('A')).toBe('$HOME `id`');
});

/** It reads files with the parser of `EnvironmentFile=`, and prints them for a shell. */
const SYSTEMD = '/usr/lib/systemd/user-environment-generators/30-systemd-environment-d-generator';

test.skipIf(because('systemd is not installed', !existsSync(SYSTEMD)))(
  'systemd reads the same values',
  { tags: 'scenario' },
  async () => {
    const home = await scratchFolder();
    await writeWithFolder(`${home}/environment.d/server.conf`, TEXT);
    const printed = execFileSync(SYSTEMD, { env: { XDG_CONFIG_HOME: home } }).toString();
    const lines = [...printed.matchAll(/^(V\d+)=(.*)$/gm)].map(([, name, value = '']) => [
      name,
      value.startsWith('"') ? (JSON.parse(value) as string) : value,
    ]);
    expect(Object.fromEntries(lines)).toEqual(MEANT);
  },
);

test('a change leaves the other lines alone', () => {
  const text = withValues('# A=0\nA="1\n2"\nB=2\nC = 3', { A: 'x $y', B: null, D: '4' });
  expect(text).toBe('# A=0\nA="x \\$y"\n\nC = 3\nD=4\n');
});

const SETTINGS = `DATABASE_URL=${URL}\nTM_OIDC_SCOPES=openid email\nexport A=1\n`;
const WINDOWS = `\uFEFF${SETTINGS.replaceAll('\n', '\r\n')}`;

test.each([
  ['on Linux', Buffer.from(SETTINGS)],
  ['by Notepad', Buffer.from(WINDOWS)],
  ['by PowerShell', Buffer.from(WINDOWS, 'utf16le')],
])('a file saved %s reaches the server, the commands and systemd alike', async (_how, bytes) => {
  const root = await scratchFolder();
  const places = placesOf(root);
  await mkdir(places.data, { recursive: true });
  await writeWithFolder(places.settings, '', 0o640);
  await writeFile(places.settings, bytes);
  const server = '#!/bin/sh\necho "$DATABASE_URL|$TM_OIDC_SCOPES|$A"';
  await writeWithFolder(programOf(places)[0] ?? '', server, 0o755);
  const service = backgroundService(places, {});
  await service.start();

  await expect.poll(() => service.lastLines()).toEqual([`${URL}|openid email|`]);
  expect((await tm(['server', 'database-url', '--root', root])).stdout).toBe(`${URL}\n`);
  expect(await ignoredSettings(places)).toEqual([
    expect.stringMatching(/^Line 3 of .* is ignored/),
  ]);
  await changeSettings(places, {});
  expect(await readFile(places.settings, 'utf8')).toBe(SETTINGS);
  expect((await stat(places.settings)).mode & 0o777).toBe(0o640);
});

test('a stopped server is started by `server restart`, and other data by `up`', async () => {
  const root = await scratchFolder();
  const { data, settings } = placesOf(root);
  const hint = async () => (await tm(['status'], { env: { TM_DATA_DIR: data } })).stderr;
  expect(await hint()).toContain('`trustmonitor up`');
  await writeWithFolder(settings, '');
  expect(await hint()).toContain(`\`trustmonitor server restart --root ${root}\``);
});
