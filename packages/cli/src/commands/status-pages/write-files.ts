/** Writes an exported page to a folder, and deletes stale files of earlier exports. */
import { TrustMonitorError, type StatusPageFiles } from '@trustmonitor/protocol';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** Paths come from the server and must not escape the folder. */
const PATH = /^(?:[a-z0-9][a-z0-9-]*\/)*[a-z0-9][a-z0-9-]*\.[a-z]+$/;

/** Lists the exported files. It does not match `PATH`, so it cannot collide with them. */
const MANIFEST = '.trustmonitor-files.json';

/**
 * Writes these files and deletes those left from an earlier call; other files stay. Paths are listed
 * before they are written, so the next call cleans up after an interrupted one. Returns the paths
 * that were deleted.
 *
 * Throws `data.unwritable`, and `message.malformed` for an invalid path.
 */
export async function writeFiles(
  folder: string,
  files: StatusPageFiles['files'],
): Promise<string[]> {
  const paths = files.map(({ path }) => path);
  const invalid = paths.find((path) => !PATH.test(path));
  if (invalid !== undefined) {
    throw new TrustMonitorError(
      'message.malformed',
      `${invalid} is not a valid path for a page's file`,
    );
  }
  const known = await readManifest(folder);
  const gone = known.filter((path) => !paths.includes(path));
  await writeManifest(folder, [...paths, ...gone]);
  for (const { path, text, encoding = 'utf8' } of files) {
    await write(join(folder, path), Buffer.from(text, encoding));
  }
  for (const path of gone) await remove(join(folder, path));
  await writeManifest(folder, paths);
  return gone;
}

/** Empty before the first export. */
async function readManifest(folder: string): Promise<string[]> {
  const file = join(folder, MANIFEST);
  try {
    const paths: unknown = JSON.parse(await readFile(file, 'utf8'));
    if (Array.isArray(paths) && paths.every(isPath)) return paths;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
  }
  throw new TrustMonitorError('data.unwritable', `${file} is not a valid export manifest`, {
    where: file,
    hint: 'it lists what to delete: empty the folder, and export again',
  });
}

const isPath = (path: unknown): path is string => typeof path === 'string' && PATH.test(path);

const writeManifest = (folder: string, paths: readonly string[]): Promise<void> =>
  write(join(folder, MANIFEST), `${JSON.stringify(paths, null, 1)}\n`);

async function write(file: string, content: string | Buffer): Promise<void> {
  try {
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, content);
  } catch (cause) {
    throw unwritable(file, 'written', cause);
  }
}

async function remove(file: string): Promise<void> {
  try {
    await rm(file, { force: true });
  } catch (cause) {
    throw unwritable(file, 'deleted', cause);
  }
}

function unwritable(file: string, what: string, cause: unknown): TrustMonitorError {
  return new TrustMonitorError('data.unwritable', `${file} cannot be ${what}`, {
    where: file,
    hint: 'check that this user may write there',
    cause,
  });
}
