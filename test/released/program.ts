/** The program as it was released, built from this repository's history. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm, symlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';

/** The released commit. Its data, agents and commands must keep working. */
const RELEASE = '9439c5b';

const ROOT = resolve(import.meta.dirname, '../..');
const BUILT = join(ROOT, '.cache', `released-${RELEASE}`);
const COMPILER = join(ROOT, 'node_modules/typescript-native/bin/tsc');
const run = promisify(execFile);

export interface Released {
  /** Contains the built packages. */
  readonly folder: string;
  readonly cli: string;
  readonly agent: string;
  readonly coordinator: string;
}

/** Builds once, in a few seconds. Warns and returns null if the clone lacks the commit. */
export async function releasedProgram(): Promise<Released | null> {
  if (!existsSync(BUILT)) {
    const known = await run('git', ['cat-file', '-e', `${RELEASE}^{commit}`], { cwd: ROOT }).then(
      () => true,
      () => false,
    );
    if (!known) {
      process.stderr.write(`skipped: ${RELEASE} is not in this clone (git fetch --unshallow)\n`);
      return null;
    }
    await build();
  }
  const main = (name: string): string => join(BUILT, 'packages', name, 'dist/main.js');
  return {
    folder: BUILT,
    cli: main('cli'),
    agent: main('agent'),
    coordinator: main('coordinator'),
  };
}

async function build(): Promise<void> {
  const folder = `${BUILT}-${process.pid}`;
  await mkdir(folder, { recursive: true });
  await extract(folder, ['packages', 'tsconfig*.json']);
  await linkModules(folder);
  await compile(folder, 'packages/cli');
  // Another run may have been quicker.
  await rename(folder, BUILT).catch(() => rm(folder, { recursive: true }));
}

/** Links the release's packages and this checkout's dependencies. */
async function linkModules(folder: string): Promise<void> {
  const modules = join(folder, 'node_modules');
  await mkdir(join(modules, '@trustmonitor'), { recursive: true });
  for (const name of await readdir(join(ROOT, 'node_modules'))) {
    if (name.startsWith('.') || name === '@trustmonitor') continue;
    await symlink(join(ROOT, 'node_modules', name), join(modules, name));
  }
  for (const name of await readdir(join(folder, 'packages'))) {
    await symlink(join('../../packages', name), join(modules, '@trustmonitor', name));
    const own = join(ROOT, 'packages', name, 'node_modules');
    if (existsSync(own)) await symlink(own, join(folder, 'packages', name, 'node_modules'));
  }
}

/** Writes these paths of the release into the folder. */
export async function extract(folder: string, paths: readonly string[]): Promise<void> {
  const archive = join(folder, 'source.tar');
  await run('git', ['archive', '--output', archive, RELEASE, ...paths], { cwd: ROOT });
  await run('tar', ['-xf', archive, '-C', folder]);
}

/** Its types were checked when it was released. */
export async function compile(folder: string, project: string): Promise<void> {
  await run(process.execPath, [COMPILER, '-b', '--noCheck', project], { cwd: folder });
}
