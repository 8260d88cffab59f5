/** Packs the downloads. They have fixed times, owners and order, so that all coordinators give the same checksums. */
import { execFile } from 'node:child_process';
import { readdir, stat, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { createGzip } from 'node:zlib';
import { CHUNK_BYTES } from './file-cache.ts';
import { LAUNCHER } from './launcher.ts';
import { locateInProgram, PROGRAM_PARTS, readVersion } from './program.ts';
import { writeTar, type TarEntry } from './tar.ts';

type Content = AsyncIterable<Uint8Array>;

const COMMAND = 'packages/cli/bin/trustmonitor.js';
const GENERATOR = 'packages/client/dist/generate/main.js';

/** For the install script, and also an npm package. */
export async function packCommandLine(): Promise<Content> {
  const manifest = {
    name: 'trustmonitor',
    version: await readVersion(),
    license: 'Apache-2.0',
    type: 'module',
    engines: { node: '>=26' },
    bin: { trustmonitor: COMMAND, tm: COMMAND },
  };
  return pack([
    { target: 'package/package.json', content: JSON.stringify(manifest) },
    { target: 'package/trustmonitor', content: LAUNCHER, mode: 0o755 },
    ...(await listInProgram(PROGRAM_PARTS.map((path) => [path, `package/${path}`]))),
  ]);
}

/** `places` maps paths in the program to paths in the archive. */
export const packFromProgram = async (places: Readonly<Record<string, string>>): Promise<Content> =>
  pack(await listInProgram(Object.entries(places)));

/** The generator is a separate process, because it would hold the coordinator's thread. */
export async function packClient(
  language: 'typescript' | 'python' | 'go',
  document: object,
  scratch: string,
): Promise<Content> {
  const file = join(scratch, 'openapi.json');
  await writeFile(file, JSON.stringify(document));
  await promisify(execFile)(process.execPath, [locateInProgram(GENERATOR), file, scratch]);
  return pack(await listFiles(join(scratch, language), `trustmonitor-${language}`));
}

async function listInProgram(places: readonly (readonly [string, string])[]): Promise<TarEntry[]> {
  const lists = places.map(([path, target]) => listFiles(locateInProgram(path), target));
  return (await Promise.all(lists)).flat();
}

async function listFiles(source: string, target: string): Promise<TarEntry[]> {
  if ((await stat(source)).isFile()) return [{ source, target }];
  return (await readdir(source, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .toSorted()
    .map((file) => ({ source: file, target: join(target, relative(source, file)) }));
}

const pack = (entries: readonly TarEntry[]): Content =>
  Readable.from(writeTar(entries), { objectMode: false }).compose(
    createGzip({ chunkSize: CHUNK_BYTES }),
  );
