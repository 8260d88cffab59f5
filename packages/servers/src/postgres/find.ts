/** Selects a PostgreSQL. Prefers the distribution's, which gets security updates. */
import { existsSync } from 'node:fs';
import { readdir, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isTrustMonitorError, TrustMonitorError } from '@trustmonitor/protocol';
import { runCommand } from '../run-command.ts';
import { binariesIn, embeddedBinaries, type PostgresBinaries } from './binaries.ts';

const OLDEST_MAJOR = 15;

/** Installation folders. PATH is not searched, because it differs between shells. */
const PACKAGED: readonly (readonly [parent: string, name: RegExp])[] = [
  ['/usr/lib/postgresql', /^\d+$/], // Debian, Ubuntu
  ['/usr/lib', /^postgresql\d+$/], // SUSE
  ['/usr', /^pgsql-\d+$/], // RPMs of postgresql.org
  ['/', /^usr$/], // Fedora, Arch, Alpine
  ['/opt/homebrew/opt', /^postgresql@\d+$/],
  ['/usr/local/opt', /^postgresql@\d+$/],
];

/**
 * `choice` is `bundled` or the path of a `postgres` binary. Without it, existing data gets the
 * version that created it (`dataMajor`), and new data gets the newest one installed.
 *
 * @throws TrustMonitorError `postgres.start_failed` when there is none.
 */
export async function findPostgres(
  choice: string | undefined,
  dataMajor: string | undefined,
  packaged = PACKAGED,
  findBundled = embeddedBinaries,
): Promise<PostgresBinaries> {
  if (choice === 'bundled') return findBundled();
  if (choice !== undefined && choice !== '') return chosen(choice);
  const installed = await installedIn(packaged);
  const fitting = installed.find(({ major }) => dataMajor === undefined || major === dataMajor);
  if (fitting !== undefined) return fitting;
  return findBundled().catch((error: unknown) => {
    // An image bundles none. With an installed one, the start is refused for its real cause: the data's version.
    if (installed[0] === undefined || !isTrustMonitorError(error)) throw error;
    return installed[0];
  });
}

async function chosen(program: string): Promise<PostgresBinaries> {
  const real = await realpath(program).catch(() => null);
  const found = real === null ? undefined : await examine(dirname(dirname(real)));
  if (found !== undefined) return found;
  throw new TrustMonitorError(
    'postgres.start_failed',
    `${program} is not a PostgreSQL server of version ${OLDEST_MAJOR} or newer`,
    {
      where: 'TM_POSTGRES_SERVER',
      hint: 'name the program, such as /usr/lib/postgresql/17/bin/postgres, or write "bundled"',
    },
  );
}

/** Newest first. */
async function installedIn(packaged: typeof PACKAGED): Promise<PostgresBinaries[]> {
  const found: PostgresBinaries[] = [];
  for (const [parent, pattern] of packaged) {
    for (const name of await readdir(parent).catch(() => [])) {
      const binaries = pattern.test(name) ? await examine(join(parent, name)) : undefined;
      if (binaries !== undefined) found.push(binaries);
    }
  }
  return found.toSorted((a, b) => Number(b.major) - Number(a.major));
}

/** Undefined for a client-only installation, a beta, or a version that is too old. */
async function examine(root: string): Promise<PostgresBinaries | undefined> {
  if (!existsSync(join(root, 'bin/initdb'))) return undefined;
  const { stdout } = await runCommand(join(root, 'bin/postgres'), ['--version']);
  const version = /\(PostgreSQL\) (\d+\.\d+)/.exec(stdout)?.[1];
  if (version === undefined || Number(version) < OLDEST_MAJOR) return undefined;
  return binariesIn(root, version);
}
