/** Unpacks the distribution's PostgreSQL into the cache, with the libraries that the machine lacks. */
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hasApt, hasUpdate, unpackPackages, type AptGet, type Wanted } from '../debian.ts';
import { ensureWritableFolder } from '../folders.ts';
import { lastLines, runCommand } from '../run-command.ts';
import type { SearchContext } from '../running-server.ts';
import { examine, OLDEST_MAJOR, type PostgresBinaries } from './binaries.ts';
import { dataVersion } from './initialise.ts';
import { layoutOf } from './layout.ts';

/** Only for Debian's own scripts, and for the JIT compiler, which is larger than the server. */
const UNNEEDED = /perl|llvm|^libz3|^libc6|^libc-/;
/** Debian's build reads the system's time zones. */
const TIME_ZONES = '/usr/share/zoneinfo/UTC';

/** Of that major version, or else the distribution's default. If that fails, it logs why and returns undefined. */
export async function fetchPostgres(
  major: string | undefined,
  context: SearchContext,
): Promise<PostgresBinaries | undefined> {
  if (!(await hasApt(context.env))) return undefined;
  let folder: string | undefined;
  try {
    if (!existsSync(TIME_ZONES)) throw new Error('it needs the package tzdata');
    await ensureWritableFolder(context.cacheDir, 0o755);
    folder = await mkdtemp(join(context.cacheDir, 'fetching-'));
    const unpacked = await unpackPackages(wantServer(major), folder, context);
    if (typeof unpacked !== 'string') throw new Error(unpacked.reason);
    return await keep(unpacked, join(context.cacheDir, await makeRunnable(unpacked)));
  } catch (error) {
    context.log(`the distribution's PostgreSQL cannot be used: ${(error as Error).message}`);
    return undefined;
  } finally {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  }
}

/**
 * Replaces the copy that the data in `dataDirectory` runs on, if the distribution has updated the server or one of its
 * libraries. Does nothing for a PostgreSQL from elsewhere. If it throws, the copy is unchanged.
 */
export async function updatePostgres(dataDirectory: string, context: SearchContext): Promise<void> {
  const major = await dataVersion(layoutOf(dataDirectory).data);
  if (major === undefined) return;
  const copy = join(context.cacheDir, major);
  if (!existsSync(copy)) return;
  const wanted = { ...wantServer(major), needsCurrentLists: true };
  const folder = await mkdtemp(join(context.cacheDir, 'fetching-'));
  try {
    if (!(await hasUpdate(wanted, copy, folder, context))) return;
    const unpacked = await unpackPackages(wanted, folder, context);
    if (typeof unpacked !== 'string') throw new Error(unpacked.reason);
    await makeRunnable(unpacked);
    await rename(copy, join(folder, 'replaced'));
    await rename(unpacked, copy);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

function wantServer(major: string | undefined): Wanted {
  const name = major === undefined ? 'postgresql' : `postgresql-${major}`;
  return { name, select: (aptGet) => selectPackages(name, aptGet) };
}

/** The server, and the libraries that installing it would add. Empty if it is unknown or too old. */
async function selectPackages(name: string, aptGet: AptGet): Promise<string[]> {
  const simulate = async (...args: string[]): Promise<string[]> => {
    const { stdout } = await aptGet(['install', '--simulate', '--no-install-recommends', ...args]);
    return stdout.match(/(?<=^Inst )\S+/gm) ?? [];
  };
  const findServer = (names: readonly string[]): string | undefined =>
    names.find((one) => Number(/^postgresql-(\d+)$/.exec(one)?.[1]) >= OLDEST_MAJOR);
  const missing = await simulate(name);
  // dpkg may list a server whose files are gone.
  const server =
    findServer(missing) ?? findServer(await simulate('-o', 'Dir::State::status=/dev/null', name));
  const libraries = missing.filter((one) => one.startsWith('lib') && !UNNEEDED.test(one));
  return server === undefined ? [] : [server, ...libraries];
}

/** Adds `bin`, whose scripts find the libraries wherever the folder is. Returns the major version. */
async function makeRunnable(root: string): Promise<string> {
  const [major = ''] = await readdir(join(root, 'usr/lib/postgresql'));
  const own = `usr/lib/postgresql/${major}`;
  // Without its provider, PostgreSQL does not try to compile queries.
  for (const name of ['llvmjit.so', 'bitcode'])
    await rm(join(root, own, 'lib', name), { recursive: true, force: true });
  await mkdir(join(root, 'bin'));
  // Under root, another user runs them, whatever the umask is.
  await chmod(join(root, 'bin'), 0o755);
  for (const program of ['initdb', 'postgres']) {
    const file = join(root, 'bin', program);
    await writeFile(file, launcher(`${own}/bin/${program}`));
    await chmod(file, 0o755);
    const { ok, stderr } = await runCommand(file, ['--version']);
    if (!ok) throw new Error(lastLines(stderr));
  }
  return major;
}

const launcher = (program: string): string => `#!/bin/sh
root=\${0%/bin/*}
LD_LIBRARY_PATH=$root/usr/lib
for folder in "$root"/usr/lib/*-linux-* "$root"/lib/*-linux-*; do LD_LIBRARY_PATH=$LD_LIBRARY_PATH:$folder; done
export LD_LIBRARY_PATH
exec "$root/${program}" "$@"
`;

/** Another process may have been quicker. A copy that does not run, as after an upgrade of the system, is replaced. */
async function keep(unpacked: string, target: string): Promise<PostgresBinaries | undefined> {
  await rename(unpacked, target).catch(async () => {
    if ((await examine(target)) !== undefined) return;
    await rm(target, { recursive: true, force: true });
    await rename(unpacked, target);
  });
  return examine(target);
}
