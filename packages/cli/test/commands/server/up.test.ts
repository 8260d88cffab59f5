import { describe, expect, test } from 'vitest';
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

describe('up', () => {
  test('validates its input before starting or writing anything', async () => {
    const folder = await scratchFolder();
    const data = join(folder, 'data');
    const file = join(folder, 'm.yaml');
    await writeFile(file, 'monitors: []\n');
    const bad = await tm(['up', '--data', data, '--monitors', file]);
    expect(bad.code).toBe(EXIT.usage);
    expect(bad.stderr).toContain('apiVersion: is required');
    const many = await tm(['up', '--data', data, '--coordinators', '5']);
    expect(many.code).toBe(EXIT.usage);
    expect(many.stderr).toContain('a whole number from 1 to 4');
    const address = await tm(['up', '--data', data, '--http-addr', '7070']);
    expect(address.code).toBe(EXIT.usage);
    expect(address.stderr).toContain('"7070" is not host:port');
    await expect(stat(data)).rejects.toMatchObject({ code: 'ENOENT' });
  });

  test('reports an unusable data folder', async () => {
    const file = join(await scratchFolder(), 'file');
    await writeFile(file, '');
    const { code, stderr } = await tm(['up', '--data', file]);
    expect(code).toBe(EXIT.notAllowed);
    expect(stderr).toContain(
      `the data folder ${file} cannot be written: there is a file in its place`,
    );
  });
});
