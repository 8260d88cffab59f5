/** The broker: the user's own, or a local nats-server that admits users signed by our account. */
import { isGatewayUrl, isTrustMonitorError } from '@trustmonitor/protocol';
import {
  findExposedNatsServer,
  findNatsServer,
  renderTrust,
  startNatsServer,
  type NatsConfig,
  type NatsTrust,
  type RunningNats,
  type StartNatsOptions,
} from '@trustmonitor/servers';
import { join } from 'node:path';
import { withoutPassword } from '@trustmonitor/cli-base/output/words';
import type { Chores } from './chores/open.ts';
import { publicUrlOf } from './coordinator.ts';
import { readIfExists, writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import { isLocal, type HttpAddress } from './http-address.ts';
import { keepServer } from './parts.ts';
import type { Runtime } from './runtime.ts';
import type { Outcome } from './steps.ts';
import { keepUpdated } from './updates.ts';

/** As `TM_NATS_ADVERTISE` says that agents reach the broker on the API's port. */
const GATEWAY = 'websocket';

interface BrokerAddresses {
  readonly natsUrl: string;
  /** For agents that join. */
  readonly advertised: string;
}

/** The address in the settings, if it asks for a port of the broker's own. */
function advertisedPort({ settings }: Runtime): number | null {
  const address = settings.environment['TM_NATS_ADVERTISE'] || GATEWAY;
  if (address === GATEWAY || isGatewayUrl(address)) return null;
  return Number(/:(\d+)$/.exec(address)?.[1] ?? DEFAULT_PORT);
}

/** The broker of `up`. Agents reach it wherever the API's address, `http`, is. */
export async function startNats(
  trust: NatsTrust,
  http: HttpAddress,
  chores: Chores,
  runtime: Runtime,
): Promise<Outcome<BrokerAddresses>> {
  const { natsUrl } = runtime.settings;
  if (natsUrl !== null) {
    const { natsTrustFile } = runtime.paths;
    await writeAtomically(natsTrustFile, `${renderTrust(trust).join('\n')}\n`, 0o644);
    runtime.note(`the server must include ${natsTrustFile}: the accounts to trust`);
    await chores.requireBrokerAccess(natsUrl);
    const value = { natsUrl, advertised: natsUrl };
    return { value, summary: `${withoutPassword(natsUrl)} (TM_NATS_URL)` };
  }
  const { binary, options } = await prepareServer({ trust }, findNatsServer, runtime);
  const sharedFile = join(options.directory, PORT_FILES.shared);
  // Agents that joined an earlier release know only the broker's own port.
  const port = isLocal(http) ? null : ((await formerPort(sharedFile)) ?? advertisedPort(runtime));
  const host = http.host.includes(':') ? '::' : '0.0.0.0';
  const placed: StartNatsOptions = port === null ? options : { ...options, host };
  const file = port === null ? join(options.directory, PORT_FILES.loopback) : sharedFile;
  const wanted = port ?? (await formerPort(file)) ?? 0;
  const start = (before: number | null): Promise<RunningNats> =>
    before === null
      ? startOnLastingPort(placed, wanted, file)
      : startNatsServer({ ...placed, port: before });
  const server = (await keepServer('nats', start, runtime))();
  const { hostname } = new URL(publicUrlOf(http, runtime));
  const isAlone = isLocal(http) && runtime.settings.publicUrl === null;
  const shared = port === null ? GATEWAY : `nats://${hostname}:${server.port}`;
  return {
    value: { natsUrl: server.url, advertised: isAlone ? server.url : shared },
    summary: `nats-server ${binary.version} (${binary.source}) on ${server.url}`,
  };
}

async function prepareServer(config: NatsConfig, find: typeof findNatsServer, runtime: Runtime) {
  const { settings, paths, note: log } = runtime;
  const cacheDir = join(settings.cacheDirectory, 'nats-server');
  const binary = await find({ env: settings.environment, cacheDir, log });
  keepUpdated('nats-server', (chores) => chores.updateNatsServer(binary.path, cacheDir), runtime);
  return { binary, options: { binary: binary.path, directory: paths.natsFolder, config, log } };
}

export interface Broker extends BrokerAddresses {
  /** Uses a renewed certificate; clients stay connected. */
  reload(): Promise<void>;
}

/** The broker of an installed server: on loopback, or with TLS on the port that the settings advertise. */
export async function startBroker(
  trust: NatsTrust,
  tls: NonNullable<NatsConfig['tls']>,
  runtime: Runtime,
): Promise<Outcome<Broker>> {
  const port = advertisedPort(runtime);
  const config = port === null ? { trust } : { trust, tls };
  const { binary, options } = await prepareServer(config, findExposedNatsServer, runtime);
  const start = (before: number | null): Promise<RunningNats> =>
    startNatsServer(
      port === null ? { ...options, port: before ?? 0 } : { ...options, host: '0.0.0.0', port },
    );
  const newest = await keepServer('nats', start, runtime);
  const natsUrl = port === null ? newest().url : `tls://127.0.0.1:${port}`;
  const value = { natsUrl, advertised: GATEWAY, reload: () => newest().reload(config) };
  const where = port === null ? 'behind the API’s port' : `on port ${port}, with TLS`;
  return { value, summary: `nats-server ${binary.version} ${where}` };
}

/** Apart, so that a broker which was on loopback is not exposed when the API is. */
const PORT_FILES = { shared: 'port', loopback: 'loopback-port' };

async function formerPort(file: string): Promise<number | null> {
  const text = await readIfExists(file);
  return text === null ? null : Number(text);
}

/** Records its port in `file`, because agents that join keep the address that they were given. */
async function startOnLastingPort(
  options: StartNatsOptions,
  wanted: number,
  file: string,
): Promise<RunningNats> {
  const server = await startNatsServer({ ...options, port: wanted }).catch((error: unknown) => {
    if (!isTrustMonitorError(error, 'port.taken')) throw error;
    options.log(`port ${wanted} is taken: agents that joined this stack have to join again`);
    return startNatsServer(options);
  });
  if ((await formerPort(file)) !== server.port)
    await writeAtomically(file, `${server.port}`, 0o644);
  return server;
}

const DEFAULT_PORT = 4222;
