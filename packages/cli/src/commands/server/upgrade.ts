/**
 * `trustmonitor upgrade`: upgrades the installed server to this command's version.
 *
 *     copied beside the old one -> backed up -> switched -> ready: done
 *                                                        -> not ready: switched back -> ready again
 *
 * A rollback keeps the database: a restored copy would lack leaves that witnesses have cosigned. Only the previous release
 * can run on it, so a failed upgrade from an older one names the command that restores the backup instead.
 */
import { isNewerVersion, PREVIOUS_RELEASE, TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { rootOption, type RootOption } from '../../platform/input/options.ts';
import { asInstalled } from '../../platform/output/report-error.ts';
import { placesOf, type Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import {
  addRelease,
  currentRelease,
  isBefore030,
  keepReleases,
  switchTo,
  tolerateMigrations,
} from '@trustmonitor/supervisor/server/release';
import { restartServer } from '@trustmonitor/supervisor/server/restart';
import { serviceOf } from '@trustmonitor/supervisor/server/service/choose';
import { ignoredSettings, readSettingsFile } from '@trustmonitor/supervisor/server/settings-file';
import { readIfExists, writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import { unitFileOf } from '@trustmonitor/supervisor/server/service/systemd';
import { upgradeSettings } from '@trustmonitor/supervisor/server/upgrade-settings';

export function command(context: Context): Command {
  return new Command('upgrade')
    .option('--no-backup', 'do not back up first')
    .option(...rootOption)
    .addHelpText('after', '\nExit codes: 0 upgraded   1 it failed to start')
    .action(({ root, backup }: RootOption & { backup: boolean }) =>
      upgradeServer(placesOf(root), backup, context),
    );
}

async function upgradeServer(
  places: Places,
  wantsBackup: boolean,
  context: Context,
): Promise<void> {
  const { settings, terminal } = context;
  const before = await installedRelease(places);
  // First: it may refuse, and the backup needs the settings.
  await carrySettings(places, before, context);
  process.umask(0o022);
  const release = await addRelease(places, settings.version);
  if (release === before) {
    terminal.say(
      `${release} is installed already. To upgrade, run this command of the new package.`,
    );
    return;
  }
  for (const warning of await ignoredSettings(places)) terminal.say(warning);
  const goBack = wantsBackup ? await backUpFirst(places, context) : null;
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
    context.exitCode = EXIT.failed;
    if (!wasStopped && isNewerVersion(PREVIOUS_RELEASE, before)) {
      terminal.say(asInstalled(describeWayBack(before, goBack), settings));
      return;
    }
    await tolerateMigrations(places, before, release);
    await switchTo(places, before);
    if (service.file !== null && definition !== null)
      await writeAtomically(service.file, definition, 0o644);
    if (!wasStopped) await restartServer(service, places);
    await keepReleases(places, [before]);
    terminal.say(`Rolled back to ${before}.`);
    return;
  }
  await keepReleases(places, [before, release]);
  terminal.say(
    `Upgraded from ${before} to ${release}.${wasStopped ? ' The server stays stopped.' : ''}`,
  );
  if (goBack !== null) terminal.say(asInstalled(`To go back: \`${goBack}\``, settings));
}

function describeWayBack(before: string, goBack: string | null): string {
  const back =
    goBack === null ? 'restore a backup from before the upgrade' : `go back: \`${goBack}\``;
  return (
    `Not rolled back, because ${before} cannot run on the upgraded database. ` +
    `Fix the cause and run \`trustmonitor server restart\`, or ${back}`
  );
}

async function carrySettings(
  places: Places,
  release: string,
  { settings, terminal }: Context,
): Promise<void> {
  const names = await upgradeSettings(places, {
    isBefore030: isBefore030(places, release),
    hasSystemd: serviceOf(places, settings).file === unitFileOf(places),
    environment: settings.environment,
  });
  if (names.length > 0)
    terminal.say(
      `Rewrote ${names.join(', ')} in ${places.settings}, so that the file keeps its meaning.`,
    );
}

/** Returns the command that goes back. */
async function backUpFirst(places: Places, context: Context): Promise<string> {
  const { backUpBeforeUpgrade } = await import('./backup/backup.ts');
  context.terminal.say('Backing up...');
  return backUpBeforeUpgrade(places, context).catch((cause: unknown) => {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new TrustMonitorError(
      'backup.failed',
      `not upgraded, since the backup failed: ${reason}`,
      {
        hint: 'remove the cause, or run `trustmonitor upgrade --no-backup`',
        cause,
      },
    );
  });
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
