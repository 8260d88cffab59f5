/** `trustmonitor server run`: broker, database and coordinator of an installed server, as one service. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Context } from '../context.ts';
import { EXIT, type ExitCode } from '../exit.ts';
import { prepare, stopEverything } from '../commands/up.ts';
import { placeReplicas, startCoordinators } from '../stack/coordinator.ts';
import { DEFAULT_HTTP_ADDRESS, parseHttpAddress, urlOf } from '../stack/http-address.ts';
import { ensureKeys } from '../stack/keys.ts';
import { startBroker } from '../stack/nats.ts';
import { startPostgres } from '../stack/postgres.ts';
import { openDataFolder } from '../stack/start.ts';
import { stepsOn } from '../stack/steps.ts';
import { listenForStop, StopAsked } from '../stack/stop-request.ts';
import { certificateFiles, ensureCertificate, hostOf } from './certificate.ts';
import { asLibpqReads, POSTGRES_PORT } from './database-url.ts';
import { waitUntilAnswering } from './ready.ts';
import { keepCertificates } from './renewal.ts';

export async function runServer(context: Context): Promise<ExitCode> {
  const { settings, terminal } = context;
  const host = hostOf(publicUrlOf(settings.publicUrl));
  const stop = listenForStop(() => process.exit(EXIT.failed));
  const { runtime, published } = prepare({ coordinators: 1 }, stop, context);
  const { paths } = runtime;
  const steps = stepsOn(terminal, stop.signal);
  const files = certificateFiles(paths.root);
  const postgresPort = Number(settings.environment['TM_POSTGRES_PORT'] ?? POSTGRES_PORT);
  try {
    await steps.run('data folder', (note) => openDataFolder(runtime, note));
    const keys = await ensureKeys(paths, settings.network);
    await ensureCertificate(files, host);
    const tls = { certFile: files.certificate, keyFile: files.key };
    const broker = await steps.run('NATS', (note) => startBroker(keys, tls, runtime, note));
    await keepCertificates(host, broker, runtime);
    const databaseUrl = asLibpqReads(
      await steps.run('PostgreSQL', (note) => startPostgres(runtime, note, postgresPort)),
    );
    const wanted = parseHttpAddress(settings.httpAddress ?? DEFAULT_HTTP_ADDRESS);
    const replicas = await placeReplicas(wanted, 1, steps.note);
    const natsUrl = broker.url;
    const standby = settings.environment['TM_DATABASE_REPLICA_URL'];
    const replicaUrl = standby === undefined ? undefined : asLibpqReads(standby);
    await startCoordinators(replicas, { natsUrl, databaseUrl, replicaUrl }, runtime);
    const apiUrl = urlOf(replicas[0].http);
    await waitUntilAnswering(apiUrl, stop.signal);
    const { version, network } = settings;
    const startedAt = new Date().toISOString();
    const coordinators = [{ name: replicas[0].name, url: apiUrl }];
    await published.publish({
      version,
      network,
      startedAt,
      apiUrl,
      coordinators,
      natsUrl,
      demo: null,
    });
    terminal.say(`Ready: ${settings.publicUrl ?? apiUrl}`);
    await stop.wait();
    return EXIT.ok;
  } catch (error) {
    if (error instanceof StopAsked) return EXIT.ok;
    throw error;
  } finally {
    stop.fail(new StopAsked('stopping'));
    await stopEverything(runtime, published, context);
    stop.dispose();
  }
}

function publicUrlOf(url: string | null): URL {
  if (url !== null && URL.canParse(url)) return new URL(url);
  throw new TrustMonitorError('config.invalid', 'the server has no public address', {
    where: 'TM_PUBLIC_URL',
    hint: 'install it with `trustmonitor server install --url https://monitor.example`',
  });
}
