/**
 * `trustmonitor server restore`. Nothing is touched before the backup has been read to its end, and
 * a server that is here keeps running until its successor's local database is complete.
 *
 *     read -> database loaded -> stopped -> files swapped -> installed -> started
 *
 * From the swap until it is installed the data folder is marked, and no server starts in it. After
 * an interruption, the same command starts over.
 */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { requireLoadable } from '@trustmonitor/coordinator/backups';
import { isTrustMonitorError, TrustMonitorError } from '@trustmonitor/protocol';
import { isRecoveryFile } from '@trustmonitor/evidence';
import { readKeyText } from '../../evidence/keys/root-key-file.ts';
import { continueLog } from '../../evidence/log/continue.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { asInstalled } from '../../../platform/output/report-error.ts';
import { instant } from '@trustmonitor/cli-base/output/words';
import { writeCommand } from '../install/command-file.ts';
import { parseEnvFile } from '@trustmonitor/cli-base/data-folder/env-file';
import { quoted } from '@trustmonitor/cli-base/quoted';
import {
  placesOf,
  serverAround,
  type Places,
} from '@trustmonitor/cli-base/data-folder/installed-server';
import { addRelease, currentRelease, switchTo } from '@trustmonitor/supervisor/server/release';
import { restartServer } from '@trustmonitor/supervisor/server/restart';
import { serviceOf } from '@trustmonitor/supervisor/server/service/choose';
import {
  readDatabaseState,
  writeDatabaseState,
} from '@trustmonitor/supervisor/stack/database-state';
import { hideFromGit, ensurePrivateFolder } from '@trustmonitor/cli-base/data-folder/files';
import { lockFolder } from '@trustmonitor/cli-base/data-folder/lock';
import { pathsOf, type StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import type { WhereOptions } from '@trustmonitor/supervisor/backup/installation';
import { giveToOwnerOf } from '@trustmonitor/supervisor/stack/owner';
import { prepareDatabase } from './restore-database.ts';
import { namesToMove, swapFiles } from './restore-files.ts';
import { settingsHere } from './restore-settings.ts';
import { openBackup, type Backup } from '@trustmonitor/supervisor/backup/source';

export interface RestoreOptions extends WhereOptions {
  readonly key?: string;
  readonly replace?: boolean;
  readonly localDatabase?: boolean;
  readonly rootKey?: string[];
  readonly passphraseFile?: string;
}

export async function restore(
  source: string,
  options: RestoreOptions,
  context: Context,
): Promise<void> {
  const { settings, terminal } = context;
  const named = pathsOf(options.data ?? settings.dataDirectory);
  const around = options.root === undefined ? serverAround(named.root) : placesOf(options.root);
  const here = around === null ? named : pathsOf(around.data);
  const backup = await openBackup(source, options.key, here, context);
  const { server, database, madeAt } = backup.manifest;
  await requireLoadable(database);
  if (server === null ? around !== null : around === null && options.data !== undefined) {
    const [what, hint] =
      server === null
        ? ['the data of `up`', 'name a folder of its own with --data']
        : ['an installed server', 'leave out --data; --root installs it below a folder'];
    throw new TrustMonitorError('config.invalid', `${backup.place} holds ${what}`, { hint });
  }
  const places = server === null ? null : (around ?? placesOf());
  const paths = places === null ? named : pathsOf(places.data);
  await requireVacant(paths, options);
  if (places === null) await requireOwnFolder(paths);

  terminal.say(`Restoring the backup of ${instant(madeAt)} into ${paths.root}...`);
  if (places === null) await restoreStack(backup, paths, options, context);
  else await restoreServer(backup, places, options, context);
}

async function requireVacant(paths: StackPaths, { replace }: RestoreOptions): Promise<void> {
  if (replace === true || !existsSync(paths.rootFile)) return;
  if ((await readDatabaseState(paths)) === 'restoring') return;
  throw new TrustMonitorError('config.invalid', `${paths.root} holds a network already`, {
    hint: 'add --replace to put the backup in its place',
  });
}

/** A restore moves aside what it finds, and then advises deleting it. */
async function requireOwnFolder(paths: StackPaths): Promise<void> {
  if (existsSync(paths.rootFile) || (await readDatabaseState(paths)) === 'restoring') return;
  const [other] = await namesToMove(paths.root);
  if (other === undefined) return;
  throw new TrustMonitorError(
    'config.invalid',
    `${paths.root} holds other files, such as ${other}`,
    {
      hint: 'name a new or empty folder with --data',
    },
  );
}

async function restoreStack(
  backup: Backup,
  paths: StackPaths,
  options: RestoreOptions,
  { settings, terminal }: Context,
): Promise<void> {
  const note = (line: string): void => terminal.say(line);
  await ensurePrivateFolder(paths.root);
  await hideFromGit(paths.root);
  const unlock = await lockFolder(paths);
  try {
    const environment = {
      ...settings.environment,
      ...(options.localDatabase === true && { DATABASE_URL: '' }),
    };
    const target = { places: null, paths, environment };
    const finishDatabase = await prepareDatabase(backup, target, options.replace === true, note);
    await finishDatabase();
    await swapFiles(backup, target, [], note);
    await writeDatabaseState(paths, 'used');
  } finally {
    await unlock();
  }
  const data = `--data ${quoted(paths.root)}`;
  const [start, command] = settings.isInContainer
    ? ['repeat your `docker run`', 'docker exec CONTAINER trustmonitor']
    : [`${settings.commandName} up ${data}`, settings.commandName];
  terminal.say(`Restored. Start it: ${start}`);
  terminal.say(`Then, for evidence of new incidents: ${command} log continue ${data}`);
}

async function restoreServer(
  backup: Backup,
  places: Places,
  options: RestoreOptions,
  context: Context,
): Promise<void> {
  const { settings, terminal } = context;
  const note = (line: string): void => terminal.say(asInstalled(line, settings));
  const paths = pathsOf(places.data);
  const isLocal = options.localDatabase === true;
  const { text, files } = settingsHere(backup, places, settings.environment, isLocal, note);
  const environment = Object.fromEntries(parseEnvFile(text).values);
  const target = { places, paths, environment };

  // The service runs as another user and must be able to read the program.
  process.umask(0o022);
  const service = serviceOf(places, settings);
  const release = await chooseRelease(backup, places, context);
  await mkdir(dirname(places.data), { recursive: true });
  await ensurePrivateFolder(places.data);
  const finishDatabase = await prepareDatabase(backup, target, options.replace === true, note);
  const wasRunning = (await service.state()) === 'running';
  await service.stop();
  const unlock = await lockFolder(paths);
  await finishDatabase().catch(async (error: unknown) => {
    await unlock();
    if (wasRunning) await service.start();
    throw error;
  });
  await swapFiles(backup, target, files, note).finally(unlock);
  const caveat = await service.install();
  await switchTo(places, release);
  await writeCommand(places, settings.commandName);
  await writeDatabaseState(paths, 'used');
  await giveToOwnerOf(paths.root, paths.databaseStateFile);
  await restartServer(service, places);

  note(`The server is ready: ${environment['TM_PUBLIC_URL']}`);
  if (caveat !== null) note(caveat);
  note('Agents come back by themselves once that name leads to this machine.');
  note(
    'If the server was renamed after this backup, rename it again: some agents may know only the later name.',
  );
  await continueAfterRestore(paths, options, context);
}

/** Alerts work without it, so its failure is not that of the restore. */
async function continueAfterRestore(
  { root: data, rootKeyFile }: StackPaths,
  { key, rootKey: named, passphraseFile }: RestoreOptions,
  context: Context,
): Promise<void> {
  const { settings, terminal } = context;
  const hasRootKey = key !== undefined && isRecoveryFile(await readKeyText(key));
  const rootKey = named ?? (hasRootKey ? [key] : undefined);
  if (rootKey !== undefined || existsSync(rootKeyFile)) {
    try {
      terminal.say('Asking the agents what they have witnessed since the backup...');
      await continueLog(
        { data, ...(rootKey && { rootKey }), ...(passphraseFile && { passphraseFile }) },
        context,
      );
      return;
    } catch (error) {
      if (!isTrustMonitorError(error)) throw error;
      terminal.say(`The log is not continued yet: ${error.message}.`);
      if (error.hint !== undefined) terminal.say(`  try: ${error.hint}`);
    }
  }
  const keys = rootKey?.map(quoted).join(' ') ?? 'FILE';
  const command = `${settings.commandName} log continue --root-key ${keys} --data ${quoted(data)}`;
  terminal.say(
    `Alerts work once enough agents are back. For evidence of new incidents, then run: ${command}`,
  );
  terminal.say('It also returns the incidents since the backup to the history.');
}

/** The one that made the backup, if it is still installed: that is how an upgrade is undone. */
async function chooseRelease(
  { manifest }: Backup,
  places: Places,
  { settings, terminal }: Context,
): Promise<string> {
  const made = manifest.server?.release ?? null;
  const isInstalled = made !== null && existsSync(join(places.releases, made));
  const release = isInstalled ? made : await addRelease(places, settings.version);
  const current = await currentRelease(places);
  if (current !== null && current !== release) terminal.say(`Going from ${current} to ${release}.`);
  return release;
}
