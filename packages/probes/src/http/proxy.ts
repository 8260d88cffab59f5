/** An HTTP proxy between the agent and the target (RFC 9110 section 9.3.6, RFC 9112 section 3.2.2). */
import { isIP, type Socket } from 'node:net';
import type { HttpProxy } from '@trustmonitor/protocol';
import { closedFailure, ProbeFailure, socketFailure, toProbeFailure } from '../failure.ts';
import { connectTcp, type Endpoint, routeThrough } from '../net/connect.ts';
import type { Route } from '../net/handshake.ts';
import { canonicalHost, hostAndPort } from '../net/host-name.ts';
import type { TlsProfile } from '../net/tls-profile.ts';
import type { TlsServer } from '../probe.ts';
import type { Run } from '../run.ts';
import type { Forwarding } from './http1.ts';
import { listIpv4, requirePermitted } from './proxied-names.ts';
import {
  AmbiguousAnswer,
  Denial,
  findForwardingFailure,
  findTunnelFailure,
} from './proxy-answers.ts';
import type { ResponseHead } from './response-head.ts';
import { basicAuthorization } from './request.ts';
import { ResponseReader } from './response-reader.ts';
import { reveal } from '../reveal.ts';

const TLS_PORTS = [443, 8_443];

/** Checks `target` against the guard, and connects to the proxy. */
export async function connectToProxy(run: Run, proxy: HttpProxy, target: string): Promise<Socket> {
  const startedAt = performance.now();
  await requirePermitted(run, canonicalHost(target));
  run.exclude(startedAt);
  return reach(run, proxy);
}

async function reach(run: Run, proxy: HttpProxy): Promise<Socket> {
  try {
    return await connectTcp(run, { ...hostAndPort(new URL(proxy.url)), ipFamily: 'any' });
  } catch (error) {
    throw proxyFailure(error, proxy);
  }
}

/** For plain HTTP: the proxy gets the absolute URL and its credentials, and may answer in the target's place. */
export function forwardingBy(run: Run, proxy: HttpProxy): Forwarding {
  return {
    rewrite(request) {
      const { origin, pathname, search } = request.url;
      const authorization = proxyAuthorization(run, proxy);
      const headers = new Map(request.headers);
      if (authorization !== null) headers.set('proxy-authorization', authorization);
      return { ...request, target: origin + pathname + search, headers };
    },
    findFailure: (head) => findForwardingFailure(proxy, head),
    explain: (error, { url }) => explainForwarding(run, proxy, error, url),
  };
}

/** Opens a CONNECT tunnel to the target, or to its pinned address. Its time counts as connecting. */
export async function openTunnel(
  run: Run,
  proxy: HttpProxy,
  { host, port }: Pick<Endpoint, 'host' | 'port'>,
): Promise<Socket> {
  const address = run.context.pins?.find(host) ?? host;
  // The guard has allowed a pinned address already.
  const socket = await (address === host ? connectToProxy(run, proxy, host) : reach(run, proxy));
  try {
    return await tunnelOver(run, proxy, socket, address, port);
  } catch (error) {
    if (!(error instanceof ProbeFailure)) throw error;
    if (address === host) {
      return askByAddress(run, host, error, async (one) =>
        tunnelOver(run, proxy, await reach(run, proxy), one, port),
      );
    }
    // Many proxies have no IPv6, and say so in the same words as for a dead target.
    const isDoubtful = isIP(address) === 6 && error.failureClass === 'connect_unreachable';
    throw isDoubtful ? new ProbeFailure(error.failureClass, error.message, 'network') : error;
  }
}

export function routeByProxy(
  via: NonNullable<TlsServer['via']>,
  { host, port }: Pick<Endpoint, 'host' | 'port'>,
  profile: TlsProfile,
  alpn: readonly string[],
): Route {
  const server = { host, port, name: profile.serverName ?? host, via };
  return routeThrough((run) => openTunnel(run, via.proxy, server), server, profile, alpn);
}

/** Throws unless the proxy gets any answer from the server. Most proxies allow tunnels only to the ports of HTTPS. */
export async function reachThrough(
  run: Run,
  proxy: HttpProxy,
  { host, port }: Pick<Endpoint, 'host' | 'port'>,
): Promise<void> {
  const over = TLS_PORTS.includes(port) ? tunnelOver : headOver;
  await over(run, proxy, await reach(run, proxy), host, port);
}

const formatAuthority = (host: string, port: number): string =>
  `${isIP(host) === 6 ? `[${host}]` : host}:${port}`;

async function headOver(
  run: Run,
  proxy: HttpProxy,
  socket: Socket,
  host: string,
  port: number,
): Promise<void> {
  const authority = formatAuthority(host, port);
  const head = await ask(run, proxy, socket, 'HEAD', `http://${authority}/`, authority);
  const failure = findForwardingFailure(proxy, head);
  if (failure !== null) throw failure;
}

async function tunnelOver(
  run: Run,
  proxy: HttpProxy,
  socket: Socket,
  host: string,
  port: number,
): Promise<Socket> {
  const authority = formatAuthority(host, port);
  const head = await ask(run, proxy, socket, 'CONNECT', authority, authority);
  const failure = findTunnelFailure(proxy, authority, head);
  if (failure !== null) throw failure;
  return socket;
}

/**
 * Tells whose failure the answer to a plain request is. The request itself is not sent again: the target may have acted
 * on it, and an address in the URL leads to another virtual host. So an answer only shows that the proxy has a route.
 */
async function explainForwarding(
  run: Run,
  proxy: HttpProxy,
  error: unknown,
  url: URL,
): Promise<never> {
  if (!(error instanceof AmbiguousAnswer)) throw error;
  const { host, port } = hostAndPort(url);
  const reached = await askByAddress(run, host, error, async (address) => {
    await headOver(run, proxy, await reach(run, proxy), address, port);
    return address;
  });
  if (!error.hasResolved) throw error;
  const detail = `the proxy ${proxy.url} reaches ${reached}, but got no usable answer from it for ${host}`;
  throw new ProbeFailure('connect_unreachable', detail);
}

/**
 * After an ambiguous answer about a name, asks for each of its IPv4 addresses, and returns the first success. The target
 * is down if its name does not exist, or if the proxy blames it at every address.
 */
async function askByAddress<T>(
  run: Run,
  host: string,
  first: ProbeFailure,
  askFor: (address: string) => Promise<T>,
): Promise<T> {
  if (!(first instanceof AmbiguousAnswer) || isIP(host) !== 0) throw first;
  const failures: ProbeFailure[] = [];
  const addresses = await listIpv4(run, canonicalHost(host), first.hasResolved);
  for (const address of addresses ?? []) {
    try {
      return await askFor(address);
    } catch (error) {
      failures.push(toProbeFailure(error));
    }
  }
  const isDenied = failures.length > 0 && failures.every((one) => one instanceof Denial);
  if (first.isLikelyTargets && (addresses === null || (isDenied && first.hasResolved)))
    throw new ProbeFailure('connect_unreachable', first.message);
  const isDown = failures.every(({ attribution }) => attribution === 'target');
  throw (isDown ? failures[0] : undefined) ?? first;
}

/** Sends a request without a body to the proxy, and returns the head of the answer. */
function ask(
  run: Run,
  proxy: HttpProxy,
  socket: Socket,
  method: 'CONNECT' | 'HEAD',
  target: string,
  authority: string,
): Promise<ResponseHead> {
  const authorization = proxyAuthorization(run, proxy);
  const login = authorization === null ? '' : `Proxy-Authorization: ${authorization}\r\n`;
  return run.step<ResponseHead>('connect', (done, fail) => {
    const startedAt = performance.now();
    const reader = new ResponseReader(method, {
      warn: (code, detail) => run.warn(code, `the proxy: ${detail}`),
      onContent: () => false,
      onHead(answer) {
        run.mark('connectUs', startedAt);
        socket.removeAllListeners('data').removeAllListeners('close').pause();
        done(answer);
        return false;
      },
    });
    socket.on('data', (chunk: Buffer) => {
      try {
        reader.feed(chunk);
      } catch (error) {
        fail(proxyFailure(error, proxy));
      }
    });
    socket.once('error', (error) => fail(proxyFailure(socketFailure(error, 'connect'), proxy)));
    socket.once('close', () => fail(proxyFailure(closedFailure('connect'), proxy)));
    socket.write(`${method} ${target} HTTP/1.1\r\nHost: ${authority}\r\n${login}\r\n`);
  });
}

/** A proxy failure says nothing about the target. */
function proxyFailure(error: unknown, { url }: HttpProxy): unknown {
  if (!(error instanceof ProbeFailure) || error.attribution === 'self') return error;
  return new ProbeFailure(error.failureClass, `the proxy ${url}: ${error.message}`, 'network');
}

function proxyAuthorization(run: Run, { username, password }: HttpProxy): string | null {
  if (username === undefined) return null;
  const secret = password === undefined ? '' : reveal(password, run.secrets);
  return basicAuthorization(run, username, secret);
}
