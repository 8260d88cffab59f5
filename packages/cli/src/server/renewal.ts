/** Keeps the certificates of a running server valid. */
import { finishesWithin } from '@trustmonitor/timeouts';
import type { Broker } from '../stack/nats.ts';
import type { Runtime } from '../stack/runtime.ts';
import type { AcmeSettings } from './acme.ts';
import { ensureApiCertificate } from './api-certificate.ts';
import { certificateFiles, ensureCertificate, type CertificateFiles } from './certificate.ts';

/** Well within the five failed validations an hour that Let's Encrypt allows. */
const EVERY_MS = 3_600_000;
/** Startup waits this long for the CA; the order then continues in the background. */
const START_WAIT_MS = 30_000;

/** Resolves once the API has a certificate, and keeps renewing until the server stops. */
export async function keepCertificates(
  host: string,
  broker: Broker,
  runtime: Runtime,
): Promise<void> {
  const files = certificateFiles(runtime.paths.root);
  const acme = acmeOf(runtime.settings.environment, files);
  const renew = async (): Promise<void> => {
    try {
      if (await ensureCertificate(files, host)) await broker.reload();
      const failure = await ensureApiCertificate(files, host, acme);
      if (failure !== null) runtime.say('no certificate from ACME; next try in an hour', [failure]);
    } catch (error) {
      runtime.say('certificates cannot be renewed; next try in an hour', [String(error)]);
    }
  };
  const timer = setInterval(() => void renew(), EVERY_MS).unref();
  runtime.signal.addEventListener('abort', () => clearInterval(timer));
  await finishesWithin(START_WAIT_MS, renew());
}

/** Also null if the operator has configured another certificate. */
function acmeOf(env: Readonly<NodeJS.ProcessEnv>, files: CertificateFiles): AcmeSettings | null {
  const directoryUrl = env['TM_ACME_URL'];
  if (!directoryUrl || env['TM_TLS_CERT_FILE'] !== files.apiCertificate) return null;
  return { directoryUrl, port: Number(env['TM_ACME_PORT'] ?? 80) };
}
