/** Selects a PostgreSQL. In order: an installed one, the distribution's package, and a third party's build from npm. */
import { readdir, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isTrustMonitorError, TrustMonitorError } from '@trustmonitor/protocol';
import type { SearchContext } from '../running-server.ts';
import { embeddedBinaries, examine, OLDEST_MAJOR, type PostgresBinaries } from './binaries.ts';
import { fetchPostgres } from './from-debian.ts';

/** Installation folders. PATH is not searched, because it differs between shells. */
const PACKAGED: readonly (readonly [parent: string, name: RegExp])[] = [
  ['/usr/lib/postgresql', /^\d+$/], // Debian, Ubuntu
  ['/usr/lib', /^postgresql\d+$/], // SUSE
  ['/usr', /^pgsql-\d+$/], // RPMs of postgresql.org
  ['/', /^usr$/], // Fedora, Arch, Alpine
  ['/opt/homebrew/opt', /^postgresql@\d+$/],
  ['/usr/local/opt', /^postgresql@\d+$/],
];

interface Sources {
  readonly search?: SearchContext | undefined;
  readonly packaged?: typeof PACKAGED;
  readonly findBundled?: typeof embeddedBinaries;
}

/**
 * `choice` is `bundled` or the path of a `postgres` binary. Without it, existing data gets the
 * version that created it (`dataMajor`), and new data gets the newest one. Nothing is fetched without `search`.
 *
 * @throws TrustMonitorError `postgres.start_failed` when there is none.
 */
export async function findPostgres(
  choice: string | undefined,
  dataMajor: string | undefined,
  { search, packaged = PACKAGED, findBundled = embeddedBinaries }: Sources = {},
): Promise<PostgresBinaries> {
  if (choice === 'bundled') return findBundled();
  if (choice !== undefined && choice !== '') return chosen(choice);
  const installed = await installedIn(packaged);
  const fetchedBefore = search ? await installedIn([[search.cacheDir, /^\d+$/]]) : [];
  const fitting = [...installed, ...fetchedBefore].find(
    ({ major }) => dataMajor === undefined || major === dataMajor,
  );
  if (fitting !== undefined) return fitting;
  const isBundledData =
    dataMajor !== undefined && (await findBundled().catch(() => undefined))?.major === dataMajor;
  const fetched = search && !isBundledData ? await fetchPostgres(dataMajor, search) : undefined;
  if (fetched !== undefined) return fetched;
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
