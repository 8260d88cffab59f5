/** Monitors files that are piped in, huge, or wrong in every line. */
import { truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder, tm } from '../../../cli/test/support/harness.ts';

const HEAD = 'apiVersion: trustmonitor/v1\nmonitors:\n';

async function validatePiped(text: string): Promise<string> {
  const stdin = Readable.from([Buffer.from(text)]) as typeof process.stdin;
  const spy = vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin);
  onTestFinished(() => spy.mockRestore());
  return (await tm(['validate', '-'])).stderr;
}

test.each([
  ['stdin is valid: 1 monitor', `${HEAD}  - url: https://shop.example/`],
  ['stdin:1:1 is empty', ''],
  ['stdin: more than 4,194,304 bytes', ' '.repeat(5_000_000)],
  [
    'Tabs are not allowed as indentation; also in at least',
    HEAD + '\t-\tname: a\n\t\turl: b\n'.repeat(3_000),
  ],
  ['monitors[2999].url: is given twice', HEAD + '  - url: a\n    url: b\n'.repeat(3_000)],
  ['nested more than 256 levels', `${HEAD}  ${'['.repeat(50_000)}`],
])('%s', async (words, text) => {
  expect(await validatePiped(text)).toContain(words);
});

test('a file is refused by its size, and a device once it passes the limit', async () => {
  const sparse = join(await scratchFolder(), 'm.yaml');
  await writeFile(sparse, '');
  await truncate(sparse, 3e9);
  for (const file of [sparse, '/dev/zero'])
    expect((await tm(['validate', file])).stderr).toContain('(limit file-bytes)');
});
