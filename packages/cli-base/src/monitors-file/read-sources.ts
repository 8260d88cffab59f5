/** Reads monitors files, folders of them with their subfolders, and standard input. */
import type { SourceText } from '@trustmonitor/import';
import { MAX_NAMED_FILE_BYTES, type ReadFile } from '@trustmonitor/import/monitors-file';
import { describeExcess, TrustMonitorError } from '@trustmonitor/protocol';
import { dirname, join, relative, resolve } from 'node:path';
import { readdir, realpath, stat } from '../file-system.ts';
import { nameFile, readFileWithin, readTextFile } from '../read-within.ts';

/** A file that is reached twice is read once. Throws `not_found`, `input.too_large` or `input.malformed`. */
export async function readSources(paths: readonly string[]): Promise<SourceText[]> {
  const seen = new Set<string>();
  const sources: SourceText[] = [];
  // One at a time, because a large tree has more files than a process may open.
  for (const path of paths) {
    for (const file of path === '-' ? [path] : await listFiles(path)) {
      const real = await realpath(file).catch(() => file);
      if (!seen.has(real)) sources.push(await readSource(file));
      seen.add(real);
    }
  }
  return sources;
}

async function listFiles(path: string): Promise<string[]> {
  const found = await stat(path).catch((cause: unknown) => {
    throw new TrustMonitorError('not_found', `there is no file or folder ${path}`, {
      where: path,
      hint: 'name a monitors file, or a folder of them',
      cause,
    });
  });
  const files = found.isDirectory() ? await listFolder(path, new Set()) : [path];
  if (files.length > 0) return files;
  throw new TrustMonitorError('not_found', `the folder ${path} has no *.yaml file in it`, {
    where: path,
    hint: 'monitors files end in .yaml or .yml',
  });
}

/** Other tools keep their YAML in these, and Kubernetes a second copy of a mounted ConfigMap. */
const isForeignFolder = (name: string): boolean => name.startsWith('.') || name === 'node_modules';

/** In name order. It follows links, and skips no unreadable folder, whose monitors `--prune` would delete. */
async function listFolder(folder: string, visited: Set<string>): Promise<string[]> {
  const real = await realpath(folder);
  if (visited.has(real)) return [];
  visited.add(real);
  const names = await readdir(folder).catch(refuseUnreadable(folder));
  const files: string[] = [];
  for (const name of names.toSorted()) {
    const path = join(folder, name);
    const isYaml = /\.ya?ml$/i.test(name);
    if (!isYaml && isForeignFolder(name)) continue;
    const found = await stat(path).catch(refuseUnreadable(path));
    if (found.isDirectory()) files.push(...(await listFolder(path, visited)));
    else if (isYaml) files.push(path);
  }
  return files;
}

export const refuseUnreadable =
  (path: string) =>
  (cause: unknown): never => {
    throw new TrustMonitorError('input.malformed', `${path} cannot be read`, {
      where: path,
      hint: 'check that it exists and that this user may read it',
      cause,
    });
  };

async function readSource(path: string): Promise<SourceText> {
  const file = nameFile(shortest(path));
  const text = await readTextFile(path, refuseUnreadable(file), 'split it, and apply the folder');
  return { file, text };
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
