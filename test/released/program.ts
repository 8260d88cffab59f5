/** The program as it was released, built from this repository's history. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, rename, symlink } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { parseIdentity, takeLock } from '@trustmonitor/locks';
import type * as protocol from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { build as bundle } from 'esbuild';
import { transpile } from '../../scripts/build/transpile.mjs';
import { isLongRun } from '../support/long-run.ts';

/** The released commits. Their data, agents and commands must keep working. */
export const RELEASES = {
  '0.1.0': '9439c5b',
  '0.2.0': '3bddea0',
  '0.3.0': 'c6b90ab6',
  '0.6.0': '5f71ff84',
  '0.7.0': '525b4c3f',
  '0.8.0': 'c35d866f',
  '0.9.0': '653ecb4d',
  '0.10.0': '49c880fe4',
} as const;
export type Version = keyof typeof RELEASES;
export const VERSIONS = Object.keys(RELEASES) as Version[];
/** The only release whose coordinator may run beside the current one. */
export const PREVIOUS = VERSIONS.at(-1)!;

export const isBefore = (version: Version, other: Version): boolean =>
  VERSIONS.indexOf(version) < VERSIONS.indexOf(other);

/** For a slow story that each release repeats: all of `versions` in the long run, or else the last. */
export const sampleNewest = <T>(versions: readonly T[]): readonly T[] =>
  isLongRun ? versions : versions.slice(-1);

/** The same, with the first too. */
export const sampleEnds = (versions: readonly Version[]): readonly Version[] =>
  isLongRun ? versions : [...versions.slice(0, 1), ...versions.slice(-1)];

/** The recorded shapes of its API. The server ships those of the command lines that refuse unknown fields. */
export const locateShapes = (version: Version): string =>
  isBefore(version, '0.3.0')
    ? `packages/coordinator/pages/api-${version}.json`
    : `test/released/surface/api-${version}.json`;

export const NOT_IN_CLONE = 'the released commit is not in this clone (git fetch --unshallow)';

/** Recorded data is as old as its release, so a start on it confirms the date, as its operator would. */
export const confirmedDate = () => ({ TM_CONFIRM_DATE: new Date().toISOString().slice(0, 10) });

const ROOT = resolve(import.meta.dirname, '../..');
const run = promisify(execFile);

export interface Released {
  /** Contains the built packages. */
  readonly folder: string;
  readonly cli: string;
  readonly agent: string;
  readonly coordinator: string;
}

/** Builds once, in a few seconds. Returns null if the clone lacks the commit. */
export async function releasedProgram(version: Version = '0.1.0'): Promise<Released | null> {
  const commit = RELEASES[version];
  const folder = join(ROOT, '.cache', `release-${commit}`);
  if (!existsSync(folder)) {
    const known = await run('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT }).then(
      () => true,
      () => false,
    );
    if (!known) return null;
    await buildOnce(version, folder);
  }
  const main = (name: string): string => join(folder, 'packages', name, 'dist/main.js');
  return { folder, cli: main('cli'), agent: main('agent'), coordinator: main('coordinator') };
}

/** The release's `@trustmonitor/protocol`. Returns null if the clone lacks the commit. */
export async function loadProtocol(version: Version): Promise<typeof protocol | null> {
  const released = await releasedProgram(version);
  const file = released && join(released.folder, 'packages/protocol/dist/index.js');
  return file === null ? null : ((await import(pathToFileURL(file).href)) as typeof protocol);
}

/** The files that start a run all ask for the same releases. */
async function buildOnce(version: Version, target: string): Promise<void> {
  await mkdir(dirname(target), { recursive: true });
  const unlock = await until(`the build of ${version}`, () =>
    takeLock(`${target}.lock`, { write: JSON.stringify, read: parseIdentity }),
  );
  try {
    if (!existsSync(target)) await build(version, target);
  } finally {
    await unlock();
  }
}

async function build(version: Version, target: string): Promise<void> {
  const folder = `${target}-${process.pid}`;
  await mkdir(folder, { recursive: true });
  await extract(folder, ['packages', 'docs', 'tsconfig*.json'], version);
  await transpile(folder);
  await linkModules(folder);
  await rename(folder, target);
}

/** Links the release's packages and this checkout's dependencies. `prom-client` is among those only for the releases. */
async function linkModules(folder: string): Promise<void> {
  const modules = join(folder, 'node_modules');
  await mkdir(join(modules, '@trustmonitor'), { recursive: true });
  for (const name of await readdir(join(ROOT, 'node_modules'))) {
    if (name.startsWith('.') || name === '@trustmonitor' || name === 'typebox') continue;
    await symlink(join(ROOT, 'node_modules', name), join(modules, name));
  }
  await bundleTypebox(join(modules, 'typebox'));
  for (const name of await readdir(join(folder, 'packages'))) {
    await symlink(join('../../packages', name), join(modules, '@trustmonitor', name));
    const own = join(ROOT, 'packages', name, 'node_modules');
    if (existsSync(own)) await symlink(own, join(folder, 'packages', name, 'node_modules'));
  }
}

/** Loading its 700 files takes half the CPU time of a released command. */
async function bundleTypebox(outdir: string): Promise<void> {
  const outbase = join(ROOT, 'node_modules/typebox');
  const entryPoints = (await readdir(outbase, { recursive: true }))
    .filter((name) => /^build\/(\w+\/)?index\.mjs$/.test(name))
    .map((name) => join(outbase, name));
  await bundle({
    entryPoints,
    outbase,
    outdir,
    bundle: true,
    splitting: true,
    format: 'esm',
    outExtension: { '.js': '.mjs' },
  });
  await copyFile(join(outbase, 'package.json'), join(outdir, 'package.json'));
}

/** Writes these paths of the release into the folder. */
export async function extract(
  folder: string,
  paths: readonly string[],
  version: Version = '0.1.0',
): Promise<void> {
  const archive = join(folder, 'source.tar');
  await run('git', ['archive', '--output', archive, RELEASES[version], ...paths], { cwd: ROOT });
  await run('tar', ['-xf', archive, '-C', folder]);
}
