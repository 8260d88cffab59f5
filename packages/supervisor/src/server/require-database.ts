/** Keeps a server whose database is gone from starting with an empty one, and so with no monitors. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { hasPostgresData } from '@trustmonitor/servers';
import { withoutPassword } from '@trustmonitor/cli-base/output/words';
import { readDatabaseState, requireStartable } from '../stack/database-state.ts';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';

/** `databaseUrl` is null for the local one. Throws `database.missing`. */
export async function requireDatabase(
  paths: StackPaths,
  databaseUrl: string | null,
): Promise<void> {
  await requireStartable(paths);
  if ((await readDatabaseState(paths)) === 'new') return;
  if (
    databaseUrl === null ? hasPostgresData(paths.postgresFolder) : await mayHoldData(databaseUrl)
  ) {
    return;
  }
  const place =
    databaseUrl === null ? paths.postgresFolder : withoutPassword(databaseUrl).split('?')[0];
  throw new TrustMonitorError(
    'database.missing',
    `${paths.root} has the keys of a server, but its database is missing from ${place}`,
    {
      hint:
        'restore a backup with `trustmonitor server restore FILE --replace`, or correct DATABASE_URL; ' +
        'to go on without monitors and history, add --empty-database to `trustmonitor server install`',
    },
  );
}

/** The coordinator waits for a database that cannot be reached. */
async function mayHoldData(url: string): Promise<boolean> {
  const { inspectDatabase } = await import('@trustmonitor/coordinator/backups');
  return inspectDatabase(url).then(
    (found) => found !== null,
    () => true,
  );
}
