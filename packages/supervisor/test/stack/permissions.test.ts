/** A start after `chmod -R 777`. */
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtempDisposable, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { expect, test } from 'vitest';
import { makeKeysPrivate } from '../../src/stack/permissions.ts';

test('one start makes the data folder private, names the keys, and follows no link', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'tm-open-'));
  const paths = pathsOf(join(folder.path, 'data'));
  const [database, outside] = [join(paths.postgresFolder, 'data'), join(folder.path, 'outside')];
  for (const one of [paths.keysFolder, database]) await mkdir(one, { recursive: true });
  const files = [paths.adminTokenFile, paths.rootKeyFile, paths.rootFile, outside];
  for (const file of files) await writeFile(file, '');
  await symlink(outside, join(paths.root, 'link'));
  execFileSync('chmod', ['-R', '777', folder.path]);

  const notes: string[] = [];
  for (let start = 0; start < 2; start++) await makeKeysPrivate(paths, (line) => notes.push(line));
  expect(notes.filter((line) => line.includes('admin.token, keys/root.key'))).toHaveLength(1);
  const modes = [...files, database, paths.root].map(async (one) => (await stat(one)).mode & 0o77);
  expect(await Promise.all(modes)).toEqual([0, 0, 0o44, 0o77, 0, 0]);
});
