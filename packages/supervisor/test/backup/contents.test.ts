import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { pathsOf } from '../../../cli-base/src/data-folder/paths.ts';
import { readDataFiles } from '../../src/backup/contents.ts';

test('a file that is renamed while its folder is read is in the backup once', async () => {
  const root = await mkdtemp(join(tmpdir(), 'tm-contents-'));
  onTestFinished(() => rm(root, { recursive: true }));
  const older = Array.from({ length: 20 }, (_, i) => `0-older-${i}`);
  for (const name of older) await writeFile(join(root, name), name);
  await writeFile(join(root, '1-newest-0'), 'newest');

  const renaming = (async () => {
    for (let i = 0; i < 200; i += 1)
      await rename(join(root, `1-newest-${i}`), join(root, `1-newest-${i + 1}`));
  })();
  const installation = { places: null, paths: pathsOf(root), environment: {} };
  const entries = await readDataFiles(installation, () => undefined);
  await renaming;

  expect(entries.map(({ body }) => String(body)).toSorted()).toEqual(
    [...older, 'newest'].toSorted(),
  );
});

test('a backup holds every file that a start cannot make again', async () => {
  const paths = pathsOf(await mkdtemp(join(tmpdir(), 'tm-contents-')));
  onTestFinished(() => rm(paths.root, { recursive: true }));
  await mkdir(paths.keysFolder);
  const needed = [
    paths.secretKeyFile,
    paths.adminTokenFile,
    paths.rootFile,
    paths.rootKeyFile,
    paths.logKeyFile,
    paths.reportKeyFile,
    paths.keyringFile,
  ];
  for (const path of [...needed, paths.lockFile]) await writeFile(path, path);

  const entries = await readDataFiles({ places: null, paths, environment: {} }, () => undefined);
  expect(entries.map(({ body }) => String(body)).toSorted()).toEqual(needed.toSorted());
});
