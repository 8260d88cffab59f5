/** Serves the API over TLS on a second port, for servers without a reverse proxy. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFile, stat } from 'node:fs/promises';
import type { Server as HttpServer } from 'node:http';
import { join } from 'node:path';
import {
  createSecureContext,
  createServer,
  type SecureContext,
  type SecureContextOptions,
  type Server,
} from 'node:tls';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { TlsSettings } from './tls-settings.ts';
import { backgroundJob } from '../../platform/runtime/background-job.ts';

const PLAN = {
  name: 'reload-certificate',
  failure: 'the new certificate of the API cannot be used',
  /** A renewed certificate is in use within this time. */
  everyMs: 60_000,
  firstInMs: 60_000,
};

/** Hands decrypted connections to `http`. Throws `config.invalid`. */
export async function listenTls(
  http: HttpServer,
  settings: TlsSettings,
  log: Logger,
): Promise<{ close(): void }> {
  let served = await read(settings);
  const forDomain = domainContexts(settings, log);
  const SNICallback = (name: string, use: (error: null, context?: SecureContext) => void) =>
    void forDomain(name.toLowerCase()).then((context) =>
      use(null, context ?? served.forName(name)),
    );
  const server = createServer(
    { ...served.usual, SNICallback, ALPNProtocols: ['http/1.1'] },
    (socket) => {
      http.emit('connection', socket);
    },
  );
  server.on('tlsClientError', (error) => log.debug({ err: error }, 'a TLS handshake failed'));
  await open(server, settings);
  const reloading = backgroundJob(log, PLAN, async () => {
    const now = await read(settings);
    if (now.stamp === served.stamp) return;
    // Throws if the new key is not written yet; the previous pair then stays in use.
    server.setSecureContext(now.usual);
    served = now;
    log.info('the API uses its renewed certificate');
  });
  reloading.start();
  return {
    close() {
      void reloading.stop();
      server.close();
    },
  };
}

/** Finds a custom domain's certificate at each handshake, so that a new one is in use at once. */
function domainContexts({ domainsFolder }: TlsSettings, log: Logger) {
  const known = new Map<string, { readonly mtimeMs: number; readonly context: SecureContext }>();
  return async (name: string): Promise<SecureContext | undefined> => {
    if (domainsFolder === undefined || !/^[a-z0-9][a-z0-9.-]{0,250}$/.test(name)) return undefined;
    const file = join(domainsFolder, `${name}.pem`);
    const mtimeMs = (await stat(file).catch(() => null))?.mtimeMs;
    if (mtimeMs === undefined) return undefined;
    try {
      if (known.get(name)?.mtimeMs !== mtimeMs) {
        const both = await readFile(file);
        known.set(name, { mtimeMs, context: createSecureContext({ cert: both, key: both }) });
      }
    } catch (error) {
      log.warn({ err: error, file }, 'the certificate of a custom domain cannot be used');
    }
    return known.get(name)?.context;
  };
}

interface Served {
  /** For clients that name no host, and where `forName` gives nothing. */
  readonly usual: SecureContextOptions;
  readonly forName: (name: string) => SecureContext | undefined;
  readonly stamp: string;
}

async function read({ certFile, keyFile, fallbackFile }: TlsSettings): Promise<Served> {
  try {
    const [cert, key] = await Promise.all([readFile(certFile), readFile(keyFile)]);
    const both =
      fallbackFile === undefined ? null : await readFile(fallbackFile, 'utf8').catch(() => null);
    const stamp = `${(await stat(certFile)).mtimeMs} ${both ?? ''}`;
    if (both === null) return { usual: { cert, key }, forName: () => undefined, stamp };
    const [main, context] = [new X509Certificate(cert), createSecureContext({ cert, key })];
    const forName = (name: string) => (main.checkHost(name) === undefined ? undefined : context);
    return { usual: { cert: both, key: both }, forName, stamp };
  } catch (cause) {
    throw invalid('TM_TLS_CERT_FILE', 'the certificate of the API cannot be read', cause);
  }
}

async function open(server: Server, { host, port }: TlsSettings): Promise<void> {
  try {
    server.listen({ host, port });
    await once(server, 'listening');
  } catch (cause) {
    throw invalid('TM_TLS_ADDR', `the API cannot listen on ${host}:${port}`, cause);
  }
}

function invalid(where: string, message: string, cause: unknown): TrustMonitorError {
  const hint = cause instanceof Error ? cause.message : undefined;
  return new TrustMonitorError('config.invalid', message, { where, hint, cause });
}
