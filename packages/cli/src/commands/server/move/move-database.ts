/** The database's part in a move. */
import {
  inspectDatabase,
  loadDatabase,
  requireLoadable,
  withSnapshot,
  type Snapshot,
  type TablePart,
} from '@trustmonitor/coordinator/backups';
import { isTrustMonitorError, TrustMonitorError } from '@trustmonitor/protocol';
import { hasPostgresData } from '@trustmonitor/servers';
import { withoutPassword } from '@trustmonitor/cli-base/output/words';
import { withDatabase, type Installation } from '@trustmonitor/supervisor/backup/installation';
import { asFailure } from '@trustmonitor/supervisor/backup/make';

/** Returns what to run once the server has stopped. A server that already uses `url` needs no copy. */
export async function planCopy(from: Installation, url: string): Promise<() => Promise<void>> {
  const [place] = withoutPassword(url).split('?');
  // The settings of `up` are this shell's, whose DATABASE_URL is the new one.
  const isLocalStack = from.places === null && hasPostgresData(from.paths.postgresFolder);
  const own = isLocalStack ? '' : from.environment['DATABASE_URL'];
  const isEmpty = (await inspectDatabase(url)) === null;
  if (own === url) {
    if (!isEmpty) return () => Promise.resolve();
    throw new TrustMonitorError(
      'database.missing',
      `there is no database in ${from.paths.root}, and ${place} is empty`,
      {
        hint: 'set DATABASE_URL to the database that it has been running with',
      },
    );
  }
  if (!isEmpty) {
    throw new TrustMonitorError('config.invalid', `${place} holds a network already`, {
      hint: 'set DATABASE_URL to an empty database',
    });
  }
  const source = { ...from, environment: { ...from.environment, DATABASE_URL: own } };
  return () => withDatabase(source, (old) => withSnapshot(old, (snapshot) => copy(snapshot, url)));
}

async function copy(snapshot: Snapshot, url: string): Promise<void> {
  await requireLoadable(snapshot.layout);
  await loadDatabase(url, snapshot.layout, readTables(snapshot), { isMove: true }).catch(
    (cause: unknown) => {
      if (isTrustMonitorError(cause)) throw cause;
      const message = `the database cannot be copied: ${asFailure(cause).message}`;
      const hint = 'nothing was changed; remove the cause, and run this command again';
      throw new TrustMonitorError('postgres.unavailable', message, { hint, cause });
    },
  );
}

async function* readTables(snapshot: Snapshot): AsyncIterable<TablePart> {
  for (const table of snapshot.layout.tables) {
    for await (const bytes of snapshot.read(table)) yield { table: table.name, bytes };
  }
}
