// Writes SHA256SUMS as `sha256sum` does.
import { createHash } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Of the files whose names begin with `prefix`. */
export async function writeChecksums(folder, prefix = '') {
  const names = (await readdir(folder)).filter((name) => name.startsWith(prefix)).toSorted();
  const sums = await Promise.all(
    names.map(async (name) => {
      const bytes = await readFile(join(folder, name));
      return `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`;
    }),
  );
  await writeFile(join(folder, `${prefix}SHA256SUMS`), sums.join(''));
}
