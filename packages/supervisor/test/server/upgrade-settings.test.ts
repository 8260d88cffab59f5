/** `upgrade` rewrites what a shell read in `server.env`, or stops. */
import { execFileSync } from 'node:child_process';
import { mkdir, readdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { placesOf } from '../../../cli-base/src/data-folder/installed-server.ts';
import { writeWithFolder } from '../../src/server/service/service.ts';
import { ignoredSettings, readSettingsFile } from '../../src/server/settings-file.ts';
import { upgradeSettings } from '../../src/server/upgrade-settings.ts';
import { scratchFolder, tm } from '../../../cli/test/support/harness.ts';

const environment = { HOME: '/home/tm' };
const SHELL = { isBefore030: true, hasSystemd: false, environment };

async function install(text: string) {
  const root = await scratchFolder();
  await writeWithFolder(placesOf(root).settings, text, 0o600);
  return { ...placesOf(root), root };
}

/** As 0.2.0 started its server. */
function readByShell(file: string): Record<string, string> {
  const args = [
    '-c',
    'set -a; . "$0"; exec "$@"',
    file,
    process.execPath,
    '-p',
    'JSON.stringify(process.env)',
  ];
  const all = JSON.parse(execFileSync('/bin/sh', args, { env: environment }).toString()) as Record<
    string,
    string
  >;
  return Object.fromEntries(Object.entries(all).filter(([name]) => name.startsWith('TM_')));
}

test('a file that a shell ran means the same afterwards, to both releases', async () => {
  const places = await install(
    [
      "# it's $(not) a command",
      'TM_HOST=switch.example # a comment',
      '  export TM_DEADMAN_URL="https://$TM_HOST/ping?a=1&b=${TM_NONE:-2}"',
      'TM_FILE=~/ca.pem;',
      'export TM_FILE',
      "TM_WORDS=a' b '\\$c",
      "TM_TEXT='one `id`\nexport TWO=2'",
      'TM_HOST=$TM_HOST:443',
    ].join('\n'),
  );
  const meant = readByShell(places.settings);
  expect(await upgradeSettings(places, SHELL)).toEqual([
    'TM_HOST',
    'TM_DEADMAN_URL',
    'TM_FILE',
    'TM_WORDS',
  ]);
  expect(Object.fromEntries(await readSettingsFile(places))).toEqual(meant);
  expect(readByShell(places.settings)).toEqual(meant);
  expect(await ignoredSettings(places)).toEqual([]);
  expect(await upgradeSettings(places, SHELL)).toEqual([]);
});

test.each([
  ['0.3.0', { isBefore030: false }, 'A=$B\nHTTPS_PROXY=proxy\n'],
  ['0.2.0 under systemd', { hasSystemd: true }, 'export A=$B\nHTTPS_PROXY=proxy\nNO_PROXY="*"\n'],
])('for %s, a dollar stays text and alerts keep their way', async (_name, earlier, after) => {
  const places = await install('export A=$B\nHTTPS_PROXY=proxy\n');
  await upgradeSettings(places, { ...SHELL, ...earlier });
  expect(await readFile(places.settings, 'utf8')).toBe(after);
});

test.each(['B="$(cat token)"', 'B=`id`', '. ./more.env', 'B=1 C=2', 'B=a&b', "B='open"])(
  '`upgrade` stops at %s before it changes anything',
  async (line) => {
    const text = `export A=1\n${line}\n`;
    const { root, releases, current, settings } = await install(text);
    await mkdir(join(releases, '0.1.0+old'), { recursive: true });
    await symlink(join(releases, '0.1.0+old'), current);
    expect((await tm(['upgrade', '--root', root])).stderr).toContain('not upgraded: line 2 of');
    expect(await readFile(settings, 'utf8')).toBe(text);
    expect(await readdir(releases)).toEqual(['0.1.0+old']);
  },
);
