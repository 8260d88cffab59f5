/** The database: the user's own, or a real PostgreSQL whose data is in the data folder. */
import { sizedSettings, startPostgres as startLocal } from '@trustmonitor/servers';
import { postgresCache } from '@trustmonitor/cli-base/settings';
import { withoutPassword } from '@trustmonitor/cli-base/output/words';
import { keepServer } from './parts.ts';
import type { Runtime } from './runtime.ts';
import type { Outcome } from './steps.ts';
import { keepUpdated } from './updates.ts';

/** Returns the URL. `port`: 0 for any free one. */
export async function startPostgres(runtime: Runtime, port = 0): Promise<Outcome<string>> {
  const { databaseUrl, environment } = runtime.settings;
  if (databaseUrl !== null) {
    return { value: databaseUrl, summary: `${withoutPassword(databaseUrl)} (DATABASE_URL)` };
  }
  const options = {
    dataDirectory: runtime.paths.postgresFolder,
    program: environment['TM_POSTGRES_SERVER'],
    cacheDir: postgresCache(),
    settings: await sizedSettings(runtime.paths.postgresFolder),
    log: runtime.note,
  };
  const start = (before: number | null) => startLocal({ ...options, port: before ?? port });
  const server = (await keepServer('postgres', start, runtime))();
  const { dataDirectory, cacheDir } = options;
  keepUpdated('PostgreSQL', (chores) => chores.updatePostgres(dataDirectory, cacheDir), runtime);
  return {
    value: server.url,
    summary: `on 127.0.0.1:${server.port}, data in ${runtime.paths.postgresFolder}`,
  };
}
