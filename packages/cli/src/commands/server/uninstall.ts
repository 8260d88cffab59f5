/** `trustmonitor uninstall`. An agent on the same machine keeps its files. */
import { Command } from 'commander';
import { existsSync } from 'node:fs';
import { rm, rmdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Context } from '@trustmonitor/cli-base/context';
import { rootOption, type RootOption } from '../../platform/input/options.ts';
import { removeCommand } from './install/command-file.ts';
import { placesOf, type Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { serviceOf } from '@trustmonitor/supervisor/server/service/choose';
import { readSettingsFile } from '@trustmonitor/supervisor/server/settings-file';

const OF_UP =
  '`npm start` and `trustmonitor up` install nothing. To remove their data, stop them and delete their data folder, by default .trustmonitor.';

export function command(context: Context): Command {
  return new Command('uninstall')
    .option('--purge', 'delete its keys, settings, local database and local backups, too')
    .option(...rootOption)
    .addHelpText('after', `\n${OF_UP}`)
    .action(({ root, purge = false }: RootOption & { purge?: boolean }) =>
      uninstallServer(placesOf(root), purge, context),
    );
}

async function uninstallServer(
  places: Places,
  purge: boolean,
  { settings, terminal }: Context,
): Promise<void> {
  if (
    existsSync(pathsOf(settings.dataDirectory).rootFile) &&
    pathsOf(settings.dataDirectory).root !== places.data
  )
    terminal.say(OF_UP);
  await readSettingsFile(places);
  const service = serviceOf(places, settings);
  await service.stop();
  await service.remove();
  await removeCommand(places);
  const data = [places.data, dirname(places.rootKey), places.authorities, places.settings];
  for (const place of [
    dirname(places.current),
    places.cache,
    places.vouchLog,
    ...(purge ? data : []),
  ]) {
    await rm(place, { recursive: true, force: true });
  }
  // Succeeds only if the folder is empty.
  await rmdir(dirname(places.settings)).catch(() => undefined);
  terminal.say(
    purge
      ? 'Removed the server with its keys and data.'
      : `Removed the server. Kept ${places.data} and ${dirname(places.settings)}; --purge deletes them.`,
  );
}
