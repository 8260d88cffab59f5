/** `trustmonitor server run`: broker, database, coordinator and own agent of an installed server, as one service. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { startWatchdog } from '@trustmonitor/timeouts';
import { keepBackingUp } from './backup/daily.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { withChores } from './stack/chores/open.ts';
import type { ServerChores } from './server/chores.ts';
import {
  placeReplicas,
  publicUrlOf,
  startCoordinators,
  waitUntilReady,
} from './stack/coordinator.ts';
import { writeDatabaseState } from './stack/database-state.ts';
import { notifyIfFailing } from './stack/failed-start.ts';
import { DEFAULT_HTTP_ADDRESS, parseHttpAddress, urlOf } from './stack/http-address.ts';
import { startBroker } from './stack/nats.ts';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { startPostgres } from './stack/postgres.ts';
import { runStack, type Runtime } from './stack/runtime.ts';
import { describe, openDataFolder } from './stack/start.ts';
import { certificateFiles, hostOf, type CertificateFiles } from './server/certificate.ts';
import { POSTGRES_PORT } from './server/postgres-port.ts';
import { findOwnAgent, startOwnAgent } from './server/own-agent.ts';
import { keepCertificates } from './server/renewal.ts';

export const runServer = (context: Context): Promise<void> =>
  notifyIfFailing(pathsOf(context.settings.dataDirectory), context, () => run(context));

async function run(context: Context): Promise<void> {
  const { settings, terminal } = context;
  const host = hostOf(requirePublicUrl(settings.publicUrl));
  leaveToSystemd(settings.environment);
  await runStack(pathsOf(settings.dataDirectory), context, async (runtime) => {
    await runtime.step('data folder', () => openDataFolder(runtime));
    const apiUrl = await withChores(runtime, (chores: ServerChores) =>
      startServer(host, chores, runtime),
    );
    terminal.say(`Ready: ${settings.publicUrl ?? apiUrl}`);
    keepBackingUp(runtime, 0);
  });
}

/** Returns the API's own address. */
async function startServer(host: string, chores: ServerChores, runtime: Runtime): Promise<string> {
  const { paths, settings, step } = runtime;
  const files = certificateFiles(paths.root);
  const postgresPort = Number(settings.environment['TM_POSTGRES_PORT'] ?? POSTGRES_PORT);
  await chores.requireDatabase(paths, settings.databaseUrl);
  const { trust, logVkey } = await chores.openKeys();
  await chores.ensureCertificate(files, host);
  announceFormerNames(
    await chores.formerNames(files.formerNames, host),
    files,
    settings.environment,
  );
  const tls = { certFile: files.certificate, keyFile: files.key };
  const broker = await step('NATS', () => startBroker(trust, tls, runtime));
  await keepCertificates(host, broker, runtime);
  const databaseUrl = await step('PostgreSQL', () => startPostgres(runtime, postgresPort));
  const wanted = parseHttpAddress(settings.httpAddress ?? DEFAULT_HTTP_ADDRESS);
  const replicas = await placeReplicas(wanted, 1, runtime.note);
  const { natsUrl, advertised } = broker;
  const members = await findOwnAgent(chores, runtime);
  const servers = { natsUrl, advertised, databaseUrl, members };
  await startCoordinators(replicas, servers, runtime);
  const api = { apiUrl: urlOf(replicas[0].http), publicUrl: publicUrlOf(wanted, runtime) };
  await waitUntilReady(replicas[0], chores, runtime.note);
  // A full disk must not keep the server from starting.
  await writeDatabaseState(paths, 'used').catch(() => undefined);
  await startOwnAgent(members, { natsUrl, logVkey }, api, chores, runtime);
  const coordinators = [{ name: replicas[0].name, url: api.apiUrl }];
  await runtime.published.publish({
    ...describe(runtime),
    ...api,
    coordinators,
    natsUrl,
    demo: null,
  });
  return api.apiUrl;
}

/** The coordinator inherits these settings. */
function announceFormerNames(
  former: readonly string[],
  files: CertificateFiles,
  environment: NodeJS.ProcessEnv,
): void {
  if (former.length === 0) return;
  environment['TM_FORMER_HOSTS'] ??= former.join(',');
  environment['TM_TLS_FALLBACK_FILE'] ??= files.fallback;
}

/** systemd watches this process, which watches its children: they must not report to systemd. */
function leaveToSystemd(environment: NodeJS.ProcessEnv): void {
  if (environment['NOTIFY_SOCKET'] === undefined) return;
  startWatchdog({ env: environment });
  delete environment['NOTIFY_SOCKET'];
  delete environment['WATCHDOG_USEC'];
}

function requirePublicUrl(url: string | null): URL {
  if (url !== null && URL.canParse(url)) return new URL(url);
  throw new TrustMonitorError('config.invalid', 'the server has no public address', {
    where: 'TM_PUBLIC_URL',
    hint: 'install it with `trustmonitor server install --url https://monitor.example`',
  });
}
