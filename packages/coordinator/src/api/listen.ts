/** Opens the API's port, with actionable errors. */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import type { Server as HttpServer } from 'node:http';
import { createServer, isIPv6, type AddressInfo } from 'node:net';
import { TrustMonitorError } from '@trustmonitor/protocol';

/** Returns the URL. Throws `port.taken`, or `config.invalid` for an unusable address. */
export async function listen(
  server: HttpServer,
  { host, port }: { readonly host: string; readonly port: number },
  closing: AsyncDisposableStack,
): Promise<string> {
  try {
    await once(server.listen({ host, port }), 'listening');
  } catch (cause) {
    throw notListening(host, port, cause);
  }
  closing.defer(() => void server.close());
  const bound = server.address() as AddressInfo;
  if (host === 'localhost') await listenOnOtherLoopbacks(server, bound, closing);
  const address = bound.address === '0.0.0.0' ? '127.0.0.1' : bound.address;
  return `http://${isIPv6(address) ? `[${address}]` : address}:${bound.port}`;
}

/** A client may resolve `localhost` to either family. An address that this machine cannot use is left out. */
async function listenOnOtherLoopbacks(
  server: HttpServer,
  { address: first, port }: AddressInfo,
  closing: AsyncDisposableStack,
): Promise<void> {
  for (const { address: host } of await lookup('localhost', { all: true }).catch(() => [])) {
    if (host === first) continue;
    const other = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      server.emit('connection', socket);
    });
    closing.defer(() => void other.close());
    await once(other.listen({ host, port }), 'listening').catch(() => undefined);
  }
}

/** Throws as `listen` would, before anything depends on it. */
export async function requireFreePort(host: string, port: number): Promise<void> {
  const server = createServer();
  try {
    server.listen(port, host);
    await once(server, 'listening');
  } catch (cause) {
    throw notListening(host, port, cause);
  }
  server.close();
  await once(server, 'close');
}

function notListening(host: string, port: number, cause: unknown): TrustMonitorError {
  const code = cause instanceof Error && 'code' in cause ? cause.code : undefined;
  if (code === 'EADDRINUSE') {
    return new TrustMonitorError('port.taken', `port ${port} on ${host} is in use`, {
      where: 'TM_HTTP_ADDR',
      hint: 'Stop what listens there, or set TM_HTTP_ADDR to another host:port.',
      cause,
    });
  }
  return new TrustMonitorError('config.invalid', `the API cannot listen on ${host}:${port}`, {
    where: 'TM_HTTP_ADDR',
    hint: 'Use an address of this machine and a port that this user may open.',
    cause,
  });
}
