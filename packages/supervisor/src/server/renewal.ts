/** Keeps the certificates of a running server valid. */
import { finishesWithin } from '@trustmonitor/timeouts';
import { withChores } from '../stack/chores/open.ts';
import type { ServerChores } from './chores.ts';
import type { Broker } from '../stack/nats.ts';
import type { Runtime } from '../stack/runtime.ts';
import type { AcmeSettings } from './acme.ts';
import { certificateFiles, type CertificateFiles } from './certificate.ts';
import { watchDomains } from './domain-list.ts';
import { OrderBackoff } from './order-backoff.ts';

/** Well within the five failed validations an hour that Let's Encrypt allows. */
const EVERY_MS = 3_600_000;
/** Startup waits this long for the CA; the order then continues in the background. */
const START_WAIT_MS = 30_000;
const RETRIED = 'it is retried hourly for a day, then daily, and at a restart';
const NONE_FOR_PAGE = `no certificate for a status page; ${RETRIED}`;

/** Resolves once the API has a certificate, and keeps renewing until the server stops. */
export async function keepCertificates(
  host: string,
  broker: Broker,
  runtime: Runtime,
): Promise<void> {
  const files = certificateFiles(runtime.paths.root);
  const acme = acmeOf(runtime.settings.environment, files);
  const [ownBackoff, domainBackoff] = [new OrderBackoff(), new OrderBackoff()];
  const renewOwn = async (chores: ServerChores): Promise<void> => {
    if (await chores.ensureCertificate(files, host)) await broker.reload();
    const isResting = ownBackoff.listResting().includes(host);
    const failure = await chores.ensureApiCertificate(files, host, acme, isResting);
    ownBackoff.endHour(failure === null ? [] : [host]);
    if (failure !== null) runtime.say(`no certificate from ACME; ${RETRIED}`, [failure]);
  };
  const renewDomains = (isRetry: boolean) => async (chores: ServerChores) => {
    if (acme === null) return;
    const resting = domainBackoff.listResting();
    const failures = await chores.ensureDomainCertificates(files, acme, isRetry, resting);
    if (isRetry) domainBackoff.endHour(failures.map((one) => one.slice(0, one.indexOf(':'))));
    if (failures.length > 0) runtime.say(NONE_FOR_PAGE, failures);
  };
  // One at a time, since each order opens the port for challenges.
  let last = Promise.resolve();
  const inTurn = (work: (chores: ServerChores) => Promise<void>, failure: string): Promise<void> =>
    (last = last
      .then(() => withChores(runtime, work))
      .catch((error: unknown) => {
        if (!runtime.signal.aborted) runtime.say(failure, [String(error)]);
      }));
  const renewAll = (): Promise<void> => {
    const own = inTurn(renewOwn, 'certificates cannot be renewed; next try in an hour');
    if (acme !== null) void inTurn(renewDomains(true), NONE_FOR_PAGE);
    return own;
  };
  if (acme !== null) {
    await watchDomains(
      files,
      () => void inTurn(renewDomains(false), NONE_FOR_PAGE),
      runtime.signal,
    );
    // The coordinator inherits it.
    Object.assign(runtime.settings.environment, { TM_TLS_DOMAINS_DIR: files.domains });
  }
  const timer = setInterval(() => void renewAll(), EVERY_MS).unref();
  runtime.signal.addEventListener('abort', () => clearInterval(timer));
  await finishesWithin(START_WAIT_MS, renewAll());
}

/** Also null if the operator has configured another certificate. */
function acmeOf(env: Readonly<NodeJS.ProcessEnv>, files: CertificateFiles): AcmeSettings | null {
  const directoryUrl = env['TM_ACME_URL'];
  if (!directoryUrl || env['TM_TLS_CERT_FILE'] !== files.apiCertificate) return null;
  return { directoryUrl, port: Number(env['TM_ACME_PORT'] ?? 80) };
}
