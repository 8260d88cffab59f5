/** The command's settings: the only file of this process that reads the environment. */
import { accessSync, constants, existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { COMMAND_SETTINGS } from './setting-list.ts';
import { parseArgs } from 'node:util';
import { quoted } from './quoted.ts';

const DEFAULT_DATA_DIRECTORY = '.trustmonitor';
const { up } = COMMAND_SETTINGS;

export type Settings = Readonly<ReturnType<typeof readSettings>>;

/** `serverData` is an installed server's folder, used if no other is given or present. */
export function readSettings(
  env: Readonly<NodeJS.ProcessEnv>,
  version: string,
  script: string,
  serverData?: string,
  args: readonly string[] = [],
) {
  const usualData = existsSync(DEFAULT_DATA_DIRECTORY) ? undefined : serverData;
  const dataDirectory = resolve(given(env['TM_DATA_DIR']) ?? usualData ?? DEFAULT_DATA_DIRECTORY);
  return {
    version,
    /** How the user invokes this command, for hints. Launchers of archives and packages set it. */
    commandName:
      given(env['TM_COMMAND_NAME']) ??
      commandNameOf(script, resolve(findDataFlag(args) ?? dataDirectory)),
    /** In one of our images, where hints differ. */
    isInContainer: given(env['TM_CONTAINER_IMAGE']) !== null,
    dataDirectory,
    /** Downloads shared by all data folders. */
    cacheDirectory: cacheDirectoryOf(env),
    /** Whether the data folder was chosen, or is one that this user can read. It then comes before a saved login. */
    hasDataFolder: given(env['TM_DATA_DIR']) !== null || isReadable(dataDirectory),
    /** Holds the servers that `login` has saved, with their secrets. */
    loginsFile: join(
      given(env['XDG_CONFIG_HOME']) ?? join(homeFolder(), '.config'),
      'trustmonitor/logins.json',
    ),
    /** Null to use the local stack, or a saved login. */
    apiUrl: given(env['TM_URL']),
    apiToken: given(env['TM_TOKEN']),
    tokenFile: given(env['TM_TOKEN_FILE']),
    /** `host:port` for the local stack's API; null for the default. */
    httpAddress: given(env['TM_HTTP_ADDR']),
    /** External servers to use instead of those that `up` starts. */
    databaseUrl: given(env['DATABASE_URL']),
    natsUrl: given(env['TM_NATS_URL']),
    publicUrl: given(env['TM_PUBLIC_URL']),
    network: given(env['TM_NETWORK']) ?? up.TM_NETWORK.fallback,
    /** CIDR blocks that local agents may probe besides public addresses. */
    allowTargets: given(env['TM_ALLOW_TARGETS']) ?? up.TM_ALLOW_TARGETS.fallback,
    logLevel: given(env['TM_LOG_LEVEL']) ?? up.TM_LOG_LEVEL.fallback,
    /** For child processes, and for `${NAME}` in monitor files. */
    environment: env,
  };
}

/** That of this process, and never an installed server's: root must not run what the server's user can write. */
export const postgresCache = (): string => join(cacheDirectoryOf(process.env), 'postgresql');

/** XDG Base Directory Specification 0.8. */
function cacheDirectoryOf(env: NodeJS.ProcessEnv): string {
  const caches = given(env['XDG_CACHE_HOME']) ?? join(homeFolder(), '.cache');
  return given(env['TM_CACHE_DIR']) ?? join(caches, 'trustmonitor');
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

/** An empty variable counts as unset. */
function given(value: string | undefined): string | null {
  return value || null;
}

/**
 * `script` is what Node was started with: a link on PATH, or a file in a checkout. The latter works from any folder
 * only with whole paths. npx would ask the public registry for a name that is not ours.
 */
export function commandNameOf(script: string, dataDirectory: string): string {
  const name = basename(script);
  const isLink = name === 'trustmonitor' || name === 'tm';
  if (isLink && !script.includes('/node_modules/')) return name;
  // An installed server or service has a command on PATH that runs this file.
  if (script.includes('/opt/trustmonitor/')) return 'trustmonitor';
  const command = `node ${quoted(resolve(script))}`;
  return process.platform === 'win32' ? command : `TM_DATA_DIR=${quoted(dataDirectory)} ${command}`;
}

function findDataFlag(args: readonly string[]): string | undefined {
  const options = { data: { type: 'string' } } as const;
  const { data } = parseArgs({ args: [...args], options, strict: false }).values;
  return typeof data === 'string' ? data : undefined;
}

/** Falls back to `/`, as container engines do: Node.js throws for a user without a home. */
export function homeFolder(): string {
  try {
    return homedir();
  } catch {
    return '/';
  }
}
