/** The shell script that starts an installed command line. */
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtempDisposable, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LAUNCHER } from '../../src/manage/installer/launcher.ts';

test('leaves --env-file to the program, although Node.js has such a flag', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'tm-launcher-'));
  const [bin, command] = [join(folder.path, 'packages/cli/bin'), join(folder.path, 'trustmonitor')];
  await mkdir(bin, { recursive: true });
  await writeFile(join(bin, 'trustmonitor.js'), 'console.log(...process.argv.slice(2))');
  await symlink(process.execPath, join(folder.path, 'node'));
  await writeFile(command, LAUNCHER);
  const said = execFileSync('sh', [command, 'plan', '--env-file', 'missing.env']);
  expect(said.toString()).toBe('plan --env-file missing.env\n');
});
