/** The key ring of `up` is strict, and survives the loss of its agents' keys. */
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { trustedRing } from '../../../auditor/src/log/trust.ts';
import { readEnvelopes } from '../../src/stack/key-ring-file.ts';
import { ensureKeyRing } from '../../src/stack/key-ring.ts';
import { ensureKeys } from '../../src/stack/keys.ts';
import { ensureMembers } from '../../src/stack/members.ts';
import { pathsOf } from '../../../cli-base/src/data-folder/paths.ts';

const NOW = Date.parse('2026-01-31T12:00:00.000Z');

async function newStack() {
  const paths = pathsOf(await mkdtemp(join(tmpdir(), 'tm-strict-')));
  onTestFinished(() => rm(paths.root, { recursive: true }));
  await mkdir(paths.keysFolder, { mode: 0o700 });
  const [keys, members] = [await ensureKeys(paths, 'local'), await ensureMembers(paths)];
  await ensureKeyRing(paths, keys, members, NOW);
  const newest = async () => trustedRing(await readEnvelopes(paths), keys.rootFile);
  return { paths, keys, members, newest };
}

test('the first version is strict and witnessed', async () => {
  const { newest } = await newStack();
  expect((await newest()).ring).toMatchObject({
    version: 1,
    strict: true,
    succession: 'witnessed',
  });
});

test('a version is pinned in the root file when most witnesses have lost their keys', async () => {
  const { paths, keys, members, newest } = await newStack();
  const { members: others } = await newStack();
  await ensureKeyRing(paths, keys, members.with(0, others[0]!), NOW);
  expect((await ensureKeys(paths, 'local')).rootFile.keyring).toBeUndefined();
  expect(await ensureKeyRing(paths, keys, others, NOW)).toMatchObject({ isPinned: true });
  const { version, digest } = await newest();
  expect((await ensureKeys(paths, 'local')).rootFile.keyring).toEqual({ version, digest });
});
