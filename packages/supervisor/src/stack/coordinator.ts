/** Starts the stack's coordinator processes. */
import { TrustMonitorError, type HealthResource } from '@trustmonitor/protocol';
import type { DemoDescription } from '@trustmonitor/cli-base/data-folder/stack-file';
import { secretFile } from '../demo-target/target-files.ts';
import type { Chores } from './chores/open.ts';
import { findStateFile, reportWaiting, watchCoordinators } from './coordinator-watch.ts';
import {
  formatHttpAddress,
  freeAddress,
  outerUrlOf,
  urlOf,
  type HttpAddress,
} from './http-address.ts';
import type { Member } from './members.ts';
import { filesOf, processGroup } from './parts.ts';
import type { Runtime } from './runtime.ts';
import { coordinatorScript } from './scripts.ts';
import type { Note } from './steps.ts';

const IDLE_LIMIT_MS = 60_000;

interface CoordinatorServers {
  readonly natsUrl: string;
  /** For agents that join, unless the settings name another. */
  readonly advertised: string;
  readonly databaseUrl: string;
  /** The stack's own agents. */
  readonly members: readonly Member[];
  readonly demo?: DemoDescription | null;
  /** Whether the stack has the demo's agents, which the console can then ask it to retire. */
  readonly isDemo?: boolean;
}

/** One coordinator of a stack. */
export interface Replica {
  /** Names its process, log and record. */
  readonly name: string;
  readonly http: HttpAddress;
}

/** Assigns free ports in order, starting at the requested one. */
export async function placeReplicas(
  wanted: HttpAddress,
  count: number,
  note: Note,
  signal?: AbortSignal,
): Promise<[Replica, ...Replica[]]> {
  const replicas: [Replica] = [
    { name: 'coordinator', http: await freeAddress(wanted, note, signal) },
  ];
  let { port } = replicas[0].http;
  for (let number = 2; number <= count; number++) {
    const http = await freeAddress({ host: wanted.host, port: port + 1 }, () => undefined, signal);
    replicas.push({ name: `coordinator-${number}`, http });
    ({ port } = http);
  }
  return replicas;
}

/** All share keys, tokens and the first one's public URL, so they produce the same links. */
export async function startCoordinators(
  replicas: readonly [Replica, ...Replica[]],
  { natsUrl, advertised, databaseUrl, members, demo, isDemo }: CoordinatorServers,
  runtime: Runtime,
): Promise<void> {
  const { paths, settings } = runtime;
  const start = processGroup(replicas.length === 1 ? 'coordinator' : 'coordinators', runtime);
  const publicUrl = publicUrlOf(replicas[0].http, runtime);
  const addresses = replicas.map(({ http }) => http);
  watchCoordinators({ addresses, publicUrl }, runtime);
  await reportWaiting(filesOf(replicas[0].name, runtime).logFile, runtime);
  for (const { name, http } of replicas) {
    await start(name, [coordinatorScript()], {
      TM_WATCH_DISK: paths.root,
      ...settings.environment,
      TM_CACHE_DIR: settings.cacheDirectory,
      TM_NATS_ADVERTISE: settings.environment['TM_NATS_ADVERTISE'] || advertised,
      TM_STATE_FILE: findStateFile(paths, name),
      TM_CHANNELS_FILE: paths.channelsFile,
      DATABASE_URL: databaseUrl,
      TM_NATS_URL: natsUrl,
      TM_NETWORK: settings.network,
      TM_NATS_SEED_FILE: paths.coordinatorSeedFile,
      TM_NATS_ACCOUNT_SEED_FILE: paths.natsAccountSeedFile,
      TM_OWN_AGENTS: members.map((one) => `${one.agent}=${one.identity.nkeyPublic}`).join(','),
      TM_REPORT_KEY_FILE: paths.reportKeyFile,
      TM_LOG_KEY_FILE: paths.logKeyFile,
      TM_PUSH_KEY_FILE: paths.pushKeyFile,
      TM_ENROLMENT_KEY_FILE: paths.enrolmentKeyFile,
      TM_ROOT_KEY_FILE: paths.rootKeyFile,
      TM_BACKUP_KEY_FILE: paths.backupKeyFile,
      TM_ROOT_FILE: paths.rootFile,
      TM_KEYRING_FILE: paths.keyringFile,
      TM_HTTP_ADDR: formatHttpAddress(http),
      TM_PUBLIC_URL: publicUrl,
      TM_ADMIN_TOKEN_FILE: paths.adminTokenFile,
      TM_LOG_LEVEL: settings.logLevel,
      ...(isDemo === true && { TM_DEMO_END_FILE: paths.demoEndFile }),
      ...(demo && {
        TM_DEMO_URL: demo.controlUrl,
        TM_DEMO_SECRET_FILE: secretFile(paths.demoFolder),
      }),
    });
  }
}

/** `http` is the first coordinator's address. */
export const publicUrlOf = (http: HttpAddress, { settings }: Runtime): string =>
  settings.publicUrl?.replace(/\/+$/, '') ?? outerUrlOf(http);

/**
 * Waits for as long as the coordinator does not listen: it may be waiting for its database or for a migration, and
 * one that fails or hangs ends the stack. Throws `api.unreachable` with the failing checks, or `port.taken`.
 */
export async function waitUntilReady(
  { name, http }: Replica,
  chores: Chores,
  note: Note,
): Promise<void> {
  const [url, hint] = [urlOf(http), `its log is logs/${name}.log in the data folder`];
  let health: HealthResource | null;
  while ((health = await chores.waitUntilReady(url, IDLE_LIMIT_MS)) === null)
    note(`the ${name} is still starting; ${hint}`);
  if (health.status !== 'ok') {
    const failing = health.checks
      .filter(({ ok }) => !ok)
      .map((one) => `${one.name}: ${one.detail}`);
    const message = `the ${name} does not become ready: ${failing.join('; ')}`;
    throw new TrustMonitorError('api.unreachable', message, { where: url, hint });
  }
  if (await chores.isOwnCoordinator(url)) return;
  throw new TrustMonitorError(
    'port.taken',
    `another network's coordinator has taken port ${http.port}`,
    {
      where: url,
      hint: 'start again, or name another port with --http-addr (TM_HTTP_ADDR)',
    },
  );
}
