import { TrustMonitorError } from '@trustmonitor/protocol';
import { idleClock } from '@trustmonitor/timeouts';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { stopOrphan } from '../pid-record.ts';
import type { Log, RunningServer } from '../running-server.ts';
import {
  portTaken,
  spawnServer,
  type ServerCommand,
  type ServerProcess,
} from '../server-process.ts';
import { until } from '../until.ts';
import { findPostgres } from './find.ts';
import { serverIdentity, type Identity } from './identity.ts';
import { dataVersion, ensureDatabase } from './initialise.ts';
import { layoutOf, prepareFolder, superuserPassword, type Layout } from './layout.ts';
import { isReady, removeIfPidReused, runningOn } from './postmaster-file.ts';
import { launchFor, type Launch } from './reach.ts';
import { settingArguments, type Durability } from './settings.ts';

export type { Durability } from './settings.ts';

/** A start counts only the time in which the server is idle, so crash recovery may take longer. */
const START_LIMIT_MS = 60_000;
const ATTEMPTS = 50;

export interface StartPostgresOptions {
  /** A dedicated folder for the data, password, log and pid record; created if missing. */
  readonly dataDirectory: string;
  /** Path of a `postgres` program, or `bundled`; by default the distribution's, else the bundled one. */
  readonly program?: string | undefined;
  /** Where the distribution's package is unpacked if none is installed. Without it, nothing is fetched. */
  readonly cacheDir?: string | undefined;
  /** 0 or omitted for any free port. */
  readonly port?: number | undefined;
  /** `full` when not given. */
  readonly durability?: Durability | undefined;
  /** Further server settings, as in postgresql.conf. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
  /** Under root: whom to run as, instead of `postgres`. */
  readonly user?: Identity | undefined;
  readonly log: Log;
}

/** A PostgreSQL on loopback. `url` is the superuser's, for the database `postgres`. */
export type RunningPostgres = RunningServer;

/**
 * Starts PostgreSQL, creating the database on first use, and resolves once it accepts
 * connections. First stops any orphaned server that a killed run left here. Under root, it
 * runs as the user `postgres`.
 *
 * @throws TrustMonitorError `port.taken`, `data.unwritable`, `stack.running`, or
 *   `postgres.start_failed` with the end of the server's log and what to do.
 */
export async function startPostgres(options: StartPostgresOptions): Promise<RunningPostgres> {
  const { log, cacheDir, durability = 'full' } = options;
  const layout = layoutOf(resolve(options.dataDirectory));
  const identity = options.user ?? (await serverIdentity(log));

  await prepareFolder(layout, identity);
  await stopOrphan(recordOf(layout), log);
  const password = await superuserPassword(layout, identity);
  const search = cacheDir === undefined ? undefined : { cacheDir, env: process.env, log };
  const binaries = await findPostgres(options.program, await dataVersion(layout.data), { search });
  const launch = await launchFor(binaries, identity, layout.folder, log);
  await ensureDatabase({ layout, launch, identity, durability, log });
  await removeIfPidReused(layout.data);

  const { port, child } = await serve(layout, launch, options);
  return {
    pid: child.pid,
    program: launch.binaries.postgres,
    port,
    url: urlOf(password, port),
    logFile: layout.logFile,
    exited: child.exited,
    stop: child.stop,
  };
}

/** The URL of a server started by another process. Throws `stack.not_running` if none ever ran. */
export async function localPostgresUrl(dataDirectory: string, port: number): Promise<string> {
  const { passwordFile } = layoutOf(dataDirectory);
  const password = await readFile(passwordFile, 'utf8').catch((cause: unknown) => {
    throw new TrustMonitorError(
      'stack.not_running',
      `there is no database in ${dataDirectory} yet`,
      { where: passwordFile, hint: 'start the server first', cause },
    );
  });
  return urlOf(password.trim(), port);
}

/** Undefined unless a server runs on this folder. */
export async function runningPostgresUrl(dataDirectory: string): Promise<string | undefined> {
  const running = await runningOn(layoutOf(resolve(dataDirectory)).data);
  return running && localPostgresUrl(dataDirectory, running.port);
}

export function hasPostgresData(dataDirectory: string): boolean {
  return existsSync(join(layoutOf(dataDirectory).data, 'PG_VERSION'));
}

/** Stops a server that a killed run left on this folder. Throws `stack.running` if that run lives. */
export async function stopOrphanedPostgres(dataDirectory: string, log: Log): Promise<void> {
  const layout = layoutOf(resolve(dataDirectory));
  await stopOrphan(recordOf(layout), log);
  // The run may have been killed before it wrote its record.
  const running = await runningOn(layout.data);
  if (running === undefined) return;
  process.kill(running.pid, 'SIGINT');
  const isGone = async () => ((await runningOn(layout.data)) === undefined ? true : undefined);
  await until(isGone, { withinMs: START_LIMIT_MS });
}

function urlOf(password: string, port: number): string {
  return `postgresql://postgres:${password}@127.0.0.1:${port}/postgres`;
}

function recordOf(layout: Layout): Pick<ServerCommand, 'recordFile' | 'marker' | 'stopSignals'> {
  return {
    recordFile: layout.recordFile,
    marker: layout.data,
    // Fast, then immediate shutdown (PostgreSQL manual, 18.5); both keep the data consistent.
    stopSignals: [
      { signal: 'SIGINT', graceMs: 30_000 },
      { signal: 'SIGQUIT', graceMs: 5_000 },
      { signal: 'SIGKILL', graceMs: 5_000 },
    ],
  };
}

/**
 * Retries two transient failures: another process may take the free port first, and after a kill
 * the old server's helpers briefly keep its shared memory.
 */
async function serve(
  layout: Layout,
  launch: Launch,
  options: StartPostgresOptions,
): Promise<{ port: number; child: ServerProcess }> {
  const requested = options.port ?? 0;
  let tail = '';
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const port = requested === 0 ? await freePort() : requested;
    const child = await spawnPostgres(layout, launch, port, options);
    const ready = await until(() => isReady(layout.data, child.pid), {
      withinMs: START_LIMIT_MS,
      clock: idleClock(() => child.pid),
      giveUp: child.gone,
    });
    if (ready === true) return { port, child };
    await child.stop();
    tail = await child.outputTail();
    const isPortTaken = tail.includes('Address already in use');
    if (isPortTaken && requested !== 0) throw portTaken(requested, 'PostgreSQL');
    if (!isPortTaken && !tail.includes('still in use')) break;
  }
  throw new TrustMonitorError('postgres.start_failed', `PostgreSQL did not start:\n${tail}`, {
    where: layout.logFile,
    hint: `the whole log is in ${layout.logFile}`,
  });
}

function spawnPostgres(
  layout: Layout,
  launch: Launch,
  port: number,
  { durability = 'full', settings = {} }: StartPostgresOptions,
): Promise<ServerProcess> {
  const { command, args, identity } = launch.commandLine(launch.binaries.postgres, [
    '-D',
    layout.data,
    ...settingArguments(port, durability, settings),
  ]);
  return spawnServer({
    ...recordOf(layout),
    ...identity,
    command,
    args,
    // Without a locale, macOS looks one up in a thread, and PostgreSQL then exits.
    // It unsets LC_ALL early on. A database has its own locale.
    env: { ...process.env, LC_ALL: 'C', LANG: 'C' },
    logFile: layout.logFile,
  });
}

/** The port is not reserved, so the caller must be ready to retry. */
async function freePort(): Promise<number> {
  const holder = createServer().listen(0, '127.0.0.1');
  await once(holder, 'listening');
  const { port } = holder.address() as AddressInfo;
  holder.close();
  await once(holder, 'close');
  return port;
}
