import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { describe, expect, test } from 'vitest';
import { ensurePrivateFolder } from '../../src/data-folder/files.ts';
import { identityOf } from '@trustmonitor/locks';
import { lockFolder } from '../../src/data-folder/lock.ts';
import { pathsOf } from '../../src/data-folder/paths.ts';
import { scratchFolder } from '../../../cli/test/support/harness.ts';

const scratchPaths = async () => pathsOf(await scratchFolder());

describe('a data folder', () => {
  test('is created with its parents and private permissions', async () => {
    const { root } = await scratchPaths();
    const deep = join(root, 'a', 'b');
    await ensurePrivateFolder(deep);
    await ensurePrivateFolder(deep);
    expect((await stat(deep)).mode & 0o777).toBe(0o700);
  });

  test.skipIf(because('needs Linux', process.platform !== 'linux'))(
    'is rejected if it cannot be created',
    async () => {
      await expect(ensurePrivateFolder('/proc/trustmonitor/x')).rejects.toMatchObject({
        code: 'data.unwritable',
        where: '/proc/trustmonitor/x',
      });
    },
  );
});

describe('the lock of a data folder', () => {
  test('keeps a second stack out, and names the first', async () => {
    const paths = await scratchPaths();
    const unlock = await lockFolder(paths);
    await expect(lockFolder(paths)).rejects.toMatchObject({
      code: 'stack.running',
      message: expect.stringContaining(`(process ${process.pid})`),
    });
    await unlock();
    await (
      await lockFolder(paths)
    )();
  });

  test.each([
    ['a process that is gone', { pid: 2 ** 22 - 1, birth: '1' }],
    ['a pid that another process has now', { pid: process.pid, birth: 'long ago' }],
    ['a file cut short', 'x'],
  ])('is taken over from %s', async (_name, holder) => {
    const paths = await scratchPaths();
    await writeFile(paths.lockFile, JSON.stringify(holder));
    const unlock = await lockFolder(paths);
    expect(JSON.parse(await readFile(paths.lockFile, 'utf8'))).toEqual(
      await identityOf(process.pid),
    );
    await unlock();
  });
});
