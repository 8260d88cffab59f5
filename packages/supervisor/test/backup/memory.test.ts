/** A backup in a container whose processes the kernel would kill together. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { requireMemory } from '../../src/backup/memory.ts';

test.each([
  ['stops near the limit', '1', '512000000', 1_000_000, false],
  ['counts cached files as free', '1', '512000000', 30_000_000, true],
  ['goes on without a limit', '1', 'max', 0, true],
  ['goes on where only the backup would be killed', '0', '512000000', 0, true],
])('it %s', async (_what, group, max, cached, goesOn) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'tm-cgroup-'));
  const stat = `anon 1\nfile 90000000\ninactive_file ${cached}\nactive_file ${cached}`;
  for (const [name, text] of Object.entries({ 'oom.group': group, max, current: 500e6, stat }))
    await writeFile(join(folder.path, `memory.${name}`), `${text}\n`);
  const outcome = await requireMemory(folder.path).catch(String);
  expect(outcome).toEqual(goesOn ? undefined : expect.stringContaining('too little memory'));
});
