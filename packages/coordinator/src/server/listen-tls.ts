/** Serves the API over TLS on a second port, for servers without a reverse proxy. */
import { once } from 'node:events';
import { readFile, stat } from 'node:fs/promises';
import type { Server as HttpServer } from 'node:http';
import { createServer, type SecureContextOptions, type Server } from 'node:tls';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { TlsSettings } from './tls-settings.ts';

/** A renewed certificate is in use within this time. */
const POLL_EVERY_MS = 60_000;

/** Hands decrypted connections to `http`. Throws `config.invalid`. */
export async function listenTls(
  http: HttpServer,
  settings: TlsSettings,
  log: Logger,
): Promise<{ close(): void }> {
  let [files, changedMs] = await read(settings);
  const server = createServer({ ...files, ALPNProtocols: ['http/1.1'] }, (socket) => {
    http.emit('connection', socket);
  });
  server.on('tlsClientError', (error) => log.debug({ err: error }, 'a TLS handshake failed'));
  await open(server, settings);
  const timer = setInterval(() => {
    read(settings)
      .then(([now, atMs]) => {
        if (atMs === changedMs) return;
        // Throws if the new key is not written yet; the previous pair then stays in use.
        server.setSecureContext(now);
        [files, changedMs] = [now, atMs];
        log.info('the API uses its renewed certificate');
      })
      .catch((error: unknown) =>
        log.warn({ err: error }, 'the new certificate of the API cannot be used'),
      );
  }, POLL_EVERY_MS);
  return {
    close() {
      clearInterval(timer);
      server.close();
    },
  };
}

async function read({
  certFile,
  keyFile,
}: TlsSettings): Promise<[SecureContextOptions, changedMs: number]> {
  try {
    const [cert, key] = await Promise.all([readFile(certFile), readFile(keyFile)]);
    return [{ cert, key }, (await stat(certFile)).mtimeMs];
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
