/**
 * `trustmonitor server move`. The server is stopped first, so that nothing is lost and the log has no gap.
 *
 *     checked -> stopped -> marked as moved -> files written -> database copied
 *
 * No server starts in a marked folder: two with the same keys would fork the log. A failure undoes all steps.
 */
import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isTrustMonitorError, TrustMonitorError } from '@trustmonitor/protocol';
import type { Context } from '@trustmonitor/cli-base/context';
import { ensurePrivateFolder } from '@trustmonitor/cli-base/data-folder/files';
import { lockFolder } from '@trustmonitor/cli-base/data-folder/lock';
import { pathsOf, type StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import {
  findInstallation,
  type Installation,
  type WhereOptions,
} from '@trustmonitor/supervisor/backup/installation';
import { serviceOf } from '@trustmonitor/supervisor/server/service/choose';
import {
  readDatabaseState,
  requireStartable,
  writeDatabaseState,
} from '@trustmonitor/supervisor/stack/database-state';
import { planCopy } from './move-database.ts';
import { writeFiles, type Destination } from './move-files.ts';

export interface MoveOptions extends WhereOptions {
  readonly natsUrl: string;
  readonly url?: string;
}

export async function moveServer(
  folder: string,
  options: MoveOptions,
  { settings, terminal }: Context,
): Promise<void> {
  const from = await findInstallation(options, settings);
  const to = readDestination(folder, options, from, settings.databaseUrl);
  await requireStartable(from.paths);
  await requireEmpty(to.paths.root);
  const copyDatabase = await planCopy(from, to.databaseUrl);

  const service = from.places && serviceOf(from.places, settings);
  const wasRunning = (await service?.state()) === 'running';
  const state = await readDatabaseState(from.paths);
  await service?.stop();
  try {
    await markMoved(from.paths);
    terminal.say(`Moving ${from.paths.root}...`);
    const agents = await writeFiles(from, to, (line) => terminal.say(line));
    await copyDatabase();
    for (const line of listNextSteps(to, agents)) terminal.say(line);
  } catch (error) {
    for (const name of await readdir(to.paths.root))
      await rm(join(to.paths.root, name), { recursive: true });
    await writeDatabaseState(from.paths, state);
    if (wasRunning) await service?.start();
    throw error;
  }
}

const refusal = (message: string, hint: string): TrustMonitorError =>
  new TrustMonitorError('config.invalid', message, { hint });

function readDestination(
  folder: string,
  { natsUrl, url }: MoveOptions,
  { environment }: Installation,
  databaseUrl: string | null,
): Destination {
  if (databaseUrl === null) {
    throw refusal(
      'DATABASE_URL is not set',
      'set it to an empty database, such as postgresql://trustmonitor:PASSWORD@db.example/trustmonitor',
    );
  }
  if (!natsUrl.split(',').every((one) => /^(?:nats|tls):\/\/./.test(one) && URL.canParse(one))) {
    throw refusal(
      '--nats-url is not the address of a broker',
      'write it as tls://nats.example:4222',
    );
  }
  const publicUrl = (url ?? environment['TM_PUBLIC_URL'] ?? '').replace(/\/+$/, '');
  if (!/^https?:\/\//.test(publicUrl) || !URL.canParse(publicUrl)) {
    throw refusal(
      'the server’s public address is missing or is not a URL',
      'give the one that its agents use, such as --url https://monitor.example',
    );
  }
  return { paths: pathsOf(folder), databaseUrl, natsUrl, publicUrl };
}

async function requireEmpty(folder: string): Promise<void> {
  const [other] = existsSync(folder) ? await readdir(folder) : [];
  if (other !== undefined)
    throw refusal(`${folder} holds other files, such as ${other}`, 'name a new or empty folder');
  await ensurePrivateFolder(folder);
}

async function markMoved(paths: StackPaths): Promise<void> {
  const unlock = await lockFolder(paths).catch((cause: unknown) => {
    if (!isTrustMonitorError(cause, 'stack.running')) throw cause;
    const hint = 'stop it, and run this command again';
    throw new TrustMonitorError('stack.running', cause.message, { hint, cause });
  });
  await writeDatabaseState(paths, 'moved').finally(unlock);
}

const listNextSteps = ({ paths, publicUrl }: Destination, agents: readonly string[]): string[] => [
  'Moved. Nothing is checked until you have done the following (docs/own-servers.md):',
  `  - Start NATS with ${paths.natsTrustFile}.`,
  `  - Start the coordinators at ${publicUrl}, with the keys and coordinator.env in ${paths.root}.`,
  ...agents.map(
    (folder) => `  - Start an agent on this machine with the data and agent.env in ${folder}.`,
  ),
  ...(existsSync(paths.rootKeyFile)
    ? [`Then keep ${paths.rootKeyFile} offline: no coordinator needs it.`]
    : []),
];
