/** `trustmonitor server backup`, and the backup before an upgrade. */
import { basename, dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { recordBackup } from '@trustmonitor/coordinator/backups';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Context } from '@trustmonitor/cli-base/context';
import { megabytes } from '@trustmonitor/cli-base/output/words';
import { serverCommand, type Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { quoted } from '@trustmonitor/cli-base/quoted';
import { findCrowdedFolders, regularDestination } from '@trustmonitor/supervisor/backup/daily';
import { dropSurplus } from '@trustmonitor/supervisor/backup/drop';
import {
  findInstallation,
  installationAt,
  storeAt,
  withDatabase,
  type WhereOptions,
} from '@trustmonitor/supervisor/backup/installation';
import {
  asFailure,
  backUpTo,
  streamBackup,
  type Job,
  type Made,
} from '@trustmonitor/supervisor/backup/make';
import { yieldMemory } from '@trustmonitor/supervisor/backup/memory';
import type { BackupKind } from '@trustmonitor/supervisor/backup/store';

export interface BackupOptions extends WhereOptions {
  /** Set by the server itself. */
  readonly daily?: boolean;
  readonly afterChange?: boolean;
  readonly makeRoom?: boolean;
}

export async function backUp(
  destination: string | undefined,
  options: BackupOptions,
  context: Context,
): Promise<void> {
  const { terminal, settings } = context;
  if (destination === '-' && terminal.stdoutIsTerminal) {
    throw new TrustMonitorError('config.invalid', 'a backup cannot be shown in a terminal', {
      hint: 'redirect it, as in `trustmonitor server backup - > server.tar.age`',
    });
  }
  await yieldMemory();
  const installation = await findInstallation(options, settings);
  const note = (line: string): void => terminal.say(line);
  if (options.makeRoom) {
    for (const folder of await findCrowdedFolders(installation.environment, installation.paths)) {
      await dropSurplus(folder, { installation, note });
    }
    return;
  }
  const made = await withDatabase(installation, async (databaseUrl) => {
    const job = { installation, databaseUrl, note };
    if (destination === undefined) return backUpRegularly(job, kindOf(options));
    const last = await (destination === '-' ? toStdout(job) : toPlace(destination, job, context));
    await recordBackup(databaseUrl, { type: 'made', last, isRegular: false });
    return last;
  });
  if (made === null) return;
  if (destination !== '-') terminal.print(made.place);
  terminal.say(`Backed up ${megabytes(made.bytes)}${made.isReadBack ? ', and read it back' : ''}.`);
  if (made.isOnSameDisk) terminal.say('It is on the same disk as the data: copy it elsewhere.');
  terminal.say(
    `Only the recovery file opens it without this machine: ${settings.commandName} recovery`,
  );
}

function kindOf({ daily, afterChange }: BackupOptions): BackupKind {
  if (daily) return 'daily';
  return afterChange ? 'after-change' : 'manual';
}

/** To where the daily backups go. Its failure is a notice, and its success ends one. */
async function backUpRegularly(job: Job, kind: BackupKind): Promise<Made | null> {
  const { databaseUrl, installation } = job;
  const { paths, environment } = installation;
  try {
    const location = regularDestination(environment, paths);
    if (location === null && kind !== 'manual') {
      await recordBackup(databaseUrl, { type: 'off' });
      return null;
    }
    if (kind !== 'manual') await recordBackup(databaseUrl, { type: 'begun' });
    const store = storeAt(location ?? paths.backupsFolder, paths.root, environment);
    const last = await backUpTo(store, kind, job);
    await recordBackup(databaseUrl, { type: 'made', last, isRegular: true });
    return last;
  } catch (error) {
    const failure = asFailure(error);
    if (kind !== 'manual') {
      await recordBackup(databaseUrl, { type: 'begun' });
      await recordBackup(databaseUrl, { type: 'failed', failure: failure.message });
    }
    throw failure;
  }
}

function toPlace(destination: string, job: Job, { settings }: Context): Promise<Made> {
  const { paths, environment } = job.installation;
  const env = { ...environment, ...settings.environment };
  if (!destination.endsWith('.age')) {
    return backUpTo(storeAt(destination, paths.root, env), 'manual', job);
  }
  const store = storeAt(dirname(destination), paths.root, env);
  return backUpTo(store, 'manual', job, basename(destination));
}

async function toStdout(job: Job): Promise<Made> {
  // For other commands a closed pipe is a success.
  process.stdout.removeAllListeners('error');
  const made = await streamBackup(job, (bytes) =>
    pipeline(bytes, process.stdout, { end: false }),
  ).catch((error: unknown) => {
    throw asFailure(error);
  });
  return { ...made, place: 'standard output', isReadBack: false, isOnSameDisk: false };
}

/** Into the data folder, so that going back needs no network. Returns the command that goes back. */
export async function backUpBeforeUpgrade(places: Places, { terminal }: Context): Promise<string> {
  const installation = await installationAt(places);
  const { paths } = installation;
  const { place } = await withDatabase(installation, (databaseUrl) =>
    backUpTo(storeAt(paths.backupsFolder, paths.root, {}), 'before-upgrade', {
      installation,
      databaseUrl,
      note: (line) => terminal.say(line),
    }),
  );
  return serverCommand(places, `restore --replace ${quoted(place)}`);
}
