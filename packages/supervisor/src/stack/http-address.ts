/** The listen address of the local stack's API. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv6, type AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';

export const DEFAULT_HTTP_ADDRESS = '127.0.0.1:7070';

/** How many ports above a taken one are tried. */
const PORTS_TRIED = 100;

export interface HttpAddress {
  readonly host: string;
  readonly port: number;
}

/** `host:port`; IPv6 hosts in brackets; port 0 is any free one. Throws `config.invalid`. */
export function parseHttpAddress(text: string): HttpAddress {
  const match = /^(\[[0-9a-fA-F:]+\]|[^:[\]]+):(\d{1,5})$/.exec(text);
  const port = Number(match?.[2]);
  if (match?.[1] !== undefined && port <= 65_535) {
    return { host: match[1].replace(/^\[|\]$/g, ''), port };
  }
  throw new TrustMonitorError('config.invalid', `"${text}" is not host:port`, {
    where: '--http-addr (TM_HTTP_ADDR)',
    hint: `write it as in ${DEFAULT_HTTP_ADDRESS}`,
  });
}

export function formatHttpAddress({ host, port }: HttpAddress): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** The URL for local clients: a wildcard address becomes loopback. */
export function urlOf({ host, port }: HttpAddress): string {
  return `http://${formatHttpAddress({ host: localHost(host), port })}`;
}

const localHost = (host: string): string =>
  host === '0.0.0.0' ? '127.0.0.1' : host === '::' ? '::1' : host;

export function isLocal({ host }: HttpAddress): boolean {
  return host === 'localhost' || host === '::1' || host.startsWith('127.');
}

/** The URL for remote clients: a wildcard address becomes an external one. */
export function outerUrlOf({ host, port }: HttpAddress): string {
  const isAny = host === '0.0.0.0' || host === '::';
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) =>
    addresses.filter(({ internal, family }) => !internal && (family === 'IPv4' || host === '::')),
  );
  const first = own.find(({ family }) => family === 'IPv4') ?? own[0];
  if (!isAny || first === undefined) return urlOf({ host, port });
  return `http://${formatHttpAddress({ host: first.address, port })}`;
}

/** Reserves the requested address, or the next free port, until `signal` aborts. Throws `port.taken` or `config.invalid`. */
export async function freeAddress(
  wanted: HttpAddress,
  note: (line: string) => void,
  signal?: AbortSignal,
): Promise<HttpAddress> {
  const last = Math.min(65_535, wanted.port + PORTS_TRIED);
  for (let port = wanted.port; port <= last; port++) {
    const bound = await reserve({ ...wanted, port: wanted.port && port }, signal);
    if (bound === null) continue;
    if (bound !== wanted.port && wanted.port !== 0) {
      note(`port ${wanted.port} is taken; the API gets ${bound}`);
    }
    return { host: wanted.host, port: bound };
  }
  throw new TrustMonitorError('port.taken', `no port from ${wanted.port} to ${last} is free`, {
    where: formatHttpAddress(wanted),
    hint: 'name a free one with --http-addr (TM_HTTP_ADDR)',
  });
}

/**
 * A coordinator opens its port last, and not at all while it restarts. So that other stacks leave the port alone, this
 * process holds the UDP port of the same number until its stack stops. Returns the port, or null if it is taken.
 */
async function reserve(
  { host, port: wanted }: HttpAddress,
  signal?: AbortSignal,
): Promise<number | null> {
  const claim = createSocket(isIPv6(host) ? 'udp6' : 'udp4').unref();
  try {
    await once(
      claim.bind({ address: localHost(host), port: wanted, exclusive: true }),
      'listening',
    );
  } catch (error) {
    claim.close();
    const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
    return isTaken ? null : tryToBind({ host, port: wanted });
  }
  const port = await tryToBind({ host, port: claim.address().port });
  if (port === null) claim.close();
  else signal?.addEventListener('abort', () => claim.close());
  return port;
}

/** The bound port, or null if it is in use. */
async function tryToBind(address: HttpAddress): Promise<number | null> {
  const server = createServer().listen({ ...address, exclusive: true });
  try {
    await once(server, 'listening');
  } catch (error) {
    const cause = error as NodeJS.ErrnoException;
    if (cause.code === 'EADDRINUSE') return null;
    throw unusable(address, cause);
  }
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

function unusable(address: HttpAddress, cause: NodeJS.ErrnoException): TrustMonitorError {
  const why = cause.code === 'EACCES' ? 'this user may not listen there' : cause.message;
  return new TrustMonitorError(
    'config.invalid',
    `the API cannot listen on ${formatHttpAddress(address)}: ${why}`,
    {
      where: '--http-addr (TM_HTTP_ADDR)',
      hint: 'name an address of this machine and a port above 1023',
      cause,
    },
  );
}
