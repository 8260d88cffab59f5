/** Reads a monitors file, a folder of them, or standard input. */
import type { SourceText } from '@trustmonitor/import';
import { MAX_NAMED_FILE_BYTES, type ReadFile } from '@trustmonitor/import/monitors-file';
import { describeExcess, TrustMonitorError } from '@trustmonitor/protocol';
import { dirname, join, relative, resolve } from 'node:path';
import { readdir, stat } from '../file-system.ts';
import { nameFile, readFileWithin, readTextFile } from '../read-within.ts';

/** Reads a folder in name order. Throws `not_found`, `input.too_large` or `input.malformed`. */
export async function readSources(path: string): Promise<SourceText[]> {
  if (path === '-') return [await readSource(path)];
  const found = await stat(path).catch((cause: unknown) => {
    throw new TrustMonitorError('not_found', `there is no file or folder ${path}`, {
      where: path,
      hint: 'name a monitors file, or a folder of them',
      cause,
    });
  });
  const files = found.isDirectory() ? await filesIn(path) : [path];
  return Promise.all(files.map(readSource));
}

async function filesIn(folder: string): Promise<string[]> {
  const names = (await readdir(folder)).filter((name) => /\.ya?ml$/i.test(name)).toSorted();
  if (names.length > 0) return names.map((name) => join(folder, name));
  throw new TrustMonitorError('not_found', `the folder ${folder} has no *.yaml file in it`, {
    where: folder,
    hint: 'monitors files end in .yaml or .yml',
  });
}

async function readSource(path: string): Promise<SourceText> {
  const file = nameFile(shortest(path));
  const refuse = (cause: unknown): never => {
    throw new TrustMonitorError('input.malformed', `${file} cannot be read`, {
      where: file,
      hint: 'check that it is a file and that this user may read it',
      cause,
    });
  };
  return { file, text: await readTextFile(path, refuse, 'split it, and apply the folder') };
}

export const readNamedFile: ReadFile = (name, beside = '.') => {
  try {
    const bytes = readFileWithin(resolve(dirname(beside), name), MAX_NAMED_FILE_BYTES);
    return bytes === null ? { problem: `has ${describeExcess('named-file-bytes')}` } : { bytes };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' ? null : { problem: `cannot be read: ${code ?? String(error)}` };
  }
};

function shortest(path: string): string {
  const fromHere = relative('.', path);
  return fromHere === '' || fromHere.startsWith('..') ? path : fromHere;
}
