/** What is backed up: an installed server, or the data folder of `up`. */
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { hasPostgresData, runningPostgresUrl, startPostgres } from '@trustmonitor/servers';
import {
  placesOf,
  serverAround,
  type Places,
} from '@trustmonitor/cli-base/data-folder/installed-server';
import { readSettingsFile } from '../server/settings-file.ts';
import { postgresCache, type Settings } from '@trustmonitor/cli-base/settings';
import { lockFolder } from '@trustmonitor/cli-base/data-folder/lock';
import { pathsOf, type StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { folderStore } from './folder-store.ts';
import { s3Store } from './s3-store.ts';
import type { Store } from './store.ts';

export interface Installation {
  /** Null for the data of `up`. */
  readonly places: Places | null;
  readonly paths: StackPaths;
  /** Its settings. */
  readonly environment: Readonly<NodeJS.ProcessEnv>;
}

export interface WhereOptions {
  readonly root?: string | undefined;
  readonly data?: string | undefined;
}

/** Throws `not_found`. */
export async function findInstallation(
  { root, data }: WhereOptions,
  settings: Settings,
): Promise<Installation> {
  const paths = pathsOf(data ?? settings.dataDirectory);
  const places = root === undefined ? serverAround(paths.root) : placesOf(root);
  if (places !== null) return installationAt(places);
  if (existsSync(paths.rootFile)) return { places, paths, environment: settings.environment };
  throw new TrustMonitorError('not_found', `there is no server in ${paths.root}`, {
    hint: 'use sudo if root installed the server, or name the data folder with --data',
  });
}

/** `environment` counts for the data of `up`. */
export async function installationIn(
  paths: StackPaths,
  environment: Installation['environment'],
): Promise<Installation> {
  const places = serverAround(paths.root);
  return places === null ? { places, paths, environment } : installationAt(places);
}

export async function installationAt(places: Places): Promise<Installation> {
  const environment = Object.fromEntries(await readSettingsFile(places));
  return { places, paths: pathsOf(places.data), environment };
}

/** `location` is a folder or `s3://BUCKET/FOLDER`. Throws `config.invalid`. */
export function storeAt(location: string, data: string, env: Readonly<NodeJS.ProcessEnv>): Store {
  if (location.startsWith('s3://')) return s3Store(location, env);
  if (!/^[a-z][\w+]*:\/\//i.test(location)) return folderStore(resolve(location), data);
  throw new TrustMonitorError(
    'config.invalid',
    `backups cannot be kept at ${location.split(':')[0]}://`,
    {
      hint: 'name a folder, or s3://BUCKET/FOLDER',
    },
  );
}

/** Runs `work` on its database. The local one of a stopped server is started for that time. */
export async function withDatabase<T>(
  { places, paths, environment }: Installation,
  work: (url: string) => Promise<T>,
): Promise<T> {
  const own = environment['DATABASE_URL'];
  // The DATABASE_URL of a shell need not be the one that `up` was started with.
  const url =
    (places === null ? null : own) || (await runningPostgresUrl(paths.postgresFolder)) || own;
  if (url) return work(url);
  if (!hasPostgresData(paths.postgresFolder)) {
    throw new TrustMonitorError('database.missing', `there is no database in ${paths.root}`, {
      hint: 'if it has its own PostgreSQL, set DATABASE_URL',
    });
  }
  const unlock = await lockFolder(paths);
  try {
    const { uid, gid } = await stat(paths.postgresFolder);
    const server = await startPostgres({
      dataDirectory: paths.postgresFolder,
      program: environment['TM_POSTGRES_SERVER'],
      cacheDir: postgresCache(),
      user: process.getuid?.() === 0 && uid !== 0 ? { uid, gid } : undefined,
      log: () => undefined,
    });
    return await work(server.url).finally(() => server.stop());
  } finally {
    await unlock();
  }
}
