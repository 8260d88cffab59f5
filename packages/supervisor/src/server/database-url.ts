/** The database of an installed server. */
import { localPostgresUrl } from '@trustmonitor/servers';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { POSTGRES_PORT } from './postgres-port.ts';
import { readSettingsFile } from './settings-file.ts';

/** For psql, backups and further coordinators. */
export async function databaseUrlOf(places: Places): Promise<string> {
  const settings = await readSettingsFile(places);
  const port = Number(settings.get('TM_POSTGRES_PORT') ?? POSTGRES_PORT);
  return (
    settings.get('DATABASE_URL') || localPostgresUrl(pathsOf(places.data).postgresFolder, port)
  );
}
