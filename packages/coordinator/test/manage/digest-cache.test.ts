import { hash } from 'node:crypto';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { DigestCache, digestFile } from '../../src/manage/installer/file-cache.ts';

test('a file is hashed once for many requests, and again when it has changed', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'tm-digests-'));
  const path = join(folder.path, 'agent.js');
  const digest = vi.fn(digestFile);
  const cache = new DigestCache(digest);
  for (const [index, content] of ['first', 'the second'].entries()) {
    await writeFile(path, content);
    const found = await Promise.all([cache.describe(path), cache.describe(path)]);
    for (const one of [...found, await cache.describe(path)])
      expect(one).toEqual({ path, sha256: hash('sha256', content), bytes: content.length });
    expect(digest).toHaveBeenCalledTimes(index + 1);
  }
});
