/**
 * `trustmonitor upgrade`: upgrades the installed server to this command's version.
 *
 *     copied beside the old one -> switched -> ready: done
 *                                           -> not ready: switched back -> ready again
 *
 * A rollback keeps the database: a restored copy would lack leaves that witnesses have cosigned.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Context } from '../context.ts';
import { EXIT, type ExitCode } from '../exit.ts';
import { readIfExists, writeAtomically } from '../stack/files.ts';
import type { Places } from './places.ts';
import {
  addRelease,
  currentRelease,
  keepReleases,
  switchTo,
  tolerateMigrations,
} from './release.ts';
import { restartServer } from './restart.ts';
import { serviceOf } from './service/choose.ts';
import { readSettingsFile } from './settings-file.ts';

export async function upgradeServer(
  places: Places,
  { settings, terminal }: Context,
): Promise<ExitCode> {
  const before = await installedRelease(places);
  process.umask(0o022);
  const release = await addRelease(places, settings.version);
  if (release === before) {
    terminal.say(
      `${release} is installed already. To upgrade, run this command of the new package.`,
    );
    return EXIT.ok;
  }
  const service = serviceOf(places, settings);
  const wasStopped = (await service.state()) === 'stopped';
  const definition = service.file === null ? null : await readIfExists(service.file);
  try {
    await switchTo(places, release);
    await service.install();
    // A stopped server may have moved to another machine, and two servers would fork the log.
    if (!wasStopped) await restartServer(service, places);
  } catch (error) {
    terminal.say(`${release}: ${error instanceof Error ? error.message : String(error)}`);
    await tolerateMigrations(places, before, release);
    await switchTo(places, before);
    if (service.file !== null && definition !== null)
      await writeAtomically(service.file, definition, 0o644);
    if (!wasStopped) await restartServer(service, places);
    await keepReleases(places, [before]);
    terminal.say(`Rolled back to ${before}.`);
    return EXIT.failed;
  }
  await keepReleases(places, [before, release]);
  terminal.say(
    `Upgraded from ${before} to ${release}.${wasStopped ? ' The server stays stopped.' : ''}`,
  );
  return EXIT.ok;
}

async function installedRelease(places: Places): Promise<string> {
  await readSettingsFile(places);
  const release = await currentRelease(places);
  if (release !== null) return release;
  throw new TrustMonitorError('not_found', 'the server was uninstalled', {
    where: places.current,
    hint: '`trustmonitor server install` continues with the data that was kept',
  });
}
