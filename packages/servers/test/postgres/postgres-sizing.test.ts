import { mkdir, mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { buffersMb, sizedSettings } from '../../src/postgres/sizing.ts';

const GB = 1024 ** 3;

test.each([
  [0, 8, 16],
  [16, 8, 128],
  [500, 2, 256],
  [500, 64, 1_024],
])('%i GB of data with %i GB of memory get %i MB of buffers', (data, memory, mb) => {
  expect(buffersMb(data * GB, memory * GB)).toBe(mb);
});

test('the settings follow the data, except those that the operator has chosen', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-sizing-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const at = (name: string): string => join(folder, 'data', name);
  expect(await sizedSettings(folder)).toMatchObject({ shared_buffers: '16MB' });

  await mkdir(at('base/5'), { recursive: true });
  await writeFile(at('base/5/1'), '');
  await truncate(at('base/5/1'), 5 * GB);
  await writeFile(
    at('postgresql.conf'),
    'shared_buffers = 128MB\t# min 128kB\n#checkpoint_timeout = 5min\n',
  );
  expect(await sizedSettings(folder)).toMatchObject({
    shared_buffers: '40MB',
    checkpoint_timeout: '30min',
  });

  await writeFile(at('postgresql.conf'), 'shared_buffers = 1GB\n');
  await writeFile(at('postgresql.auto.conf'), "checkpoint_timeout = '1min'\n");
  const names = Object.keys(await sizedSettings(folder));
  expect(names).toContain('wal_compression');
  expect(names).not.toContain('shared_buffers');
  expect(names).not.toContain('checkpoint_timeout');
});
