/** Opens the connection for a request, directly or through the monitor's proxy. */
import type { TLSSocket } from 'node:tls';
import {
  type HttpCheck,
  type HttpProxy,
  type HttpVersion,
  isIdempotent,
} from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import { connectTcp, connectTls, type Endpoint } from '../net/connect.ts';
import { shakeHands } from '../net/handshake.ts';
import { isFitForHttp2 } from '../net/hellos.ts';
import { hostAndPort } from '../net/host-name.ts';
import { tlsProfile } from '../net/tls-profile.ts';
import type { Run } from '../run.ts';
import type { Connection } from './exchange.ts';
import { Http1Connection } from './http1.ts';
import { Http2Connection } from './http2/connection.ts';
import { Http2Failure } from './http2/failure.ts';
import { connectToProxy, forwardingBy, openTunnel, routeByProxy } from './proxy.ts';
import type { Hop } from './request.ts';

const ALPN = { '1.1': [], '2': ['h2'], auto: ['h2', 'http/1.1'] } as const;

export async function connectFor(
  run: Run,
  check: HttpCheck,
  hop: Hop,
  version: HttpVersion,
): Promise<Connection> {
  const connection = await open(run, check, hop, version);
  if (check.http.idempotent !== true && !isIdempotent(hop.method)) run.context.forbidRetry?.();
  return connection;
}

async function open(
  run: Run,
  { http }: HttpCheck,
  hop: Hop,
  version: HttpVersion,
): Promise<Connection> {
  const { ipFamily, proxy } = http;
  const { url, serverName } = hop.destination;
  const target = { ...hostAndPort(url), ipFamily };
  await pin(run, target.host, proxy !== undefined);
  if (url.protocol !== 'https:') {
    if (proxy !== undefined) return openPlainlyThrough(run, proxy, target, hop);
    const socket = await connectTcp(run, target);
    return version === '2' ? new Http2Connection(run, socket) : new Http1Connection(run, socket);
  }

  // The client certificate is sent only to the monitor's own host.
  const secrets = hop.isTrusted ? run.secrets : null;
  const profile = tlsProfile({ ...http.tls, serverName }, secrets, 'browser');
  const socket = await (proxy === undefined
    ? connectTls(run, target, profile, ALPN[version])
    : shakeHands(
        run,
        routeByProxy({ proxy, secrets: run.secrets }, target, profile, ALPN[version]),
      ));
  if (socket.alpnProtocol === 'h2') return speakHttp2(run, socket);
  if (version !== '2') return new Http1Connection(run, socket);
  throw noHttp2();
}

function speakHttp2(run: Run, socket: TLSSocket): Connection {
  if (isFitForHttp2(socket)) return new Http2Connection(run, socket);
  const detail = `the server chose the cipher ${socket.getCipher().name}, which HTTP/2 forbids`;
  throw new Http2Failure('tls_handshake', detail, true);
}

/** For `addresses: all`. A proxy resolves names itself, so there the lookup is no latency, and may fail. */
async function pin(run: Run, host: string, isProxied: boolean): Promise<void> {
  const { pins } = run.context;
  if (pins === undefined) return;
  const startedAt = performance.now();
  try {
    await run.step('resolve', (done, fail) => void pins.choose(host).then(done, fail));
  } catch (error) {
    if (!isProxied) throw error;
  } finally {
    if (isProxied) run.exclude(startedAt);
    else run.mark('resolveUs', startedAt);
  }
}

/** A proxy sends a plain request to the host in its URL. Only a tunnel leads elsewhere, as with `curl --connect-to`. */
async function openPlainlyThrough(
  run: Run,
  proxy: HttpProxy,
  target: Endpoint,
  { url, destination }: Hop,
): Promise<Connection> {
  const address = run.context.pins?.find(target.host) ?? target.host;
  if (destination.url.host !== url.host || address !== target.host) {
    return new Http1Connection(run, await openTunnel(run, proxy, target));
  }
  const socket = await connectToProxy(run, proxy, target.host);
  return new Http1Connection(run, socket, forwardingBy(run, proxy));
}

/** With prior knowledge (RFC 9113 section 3.3). Proxies take plain requests only in HTTP/1.1. */
export const speaksPlainHttp2 = ({ version, proxy }: HttpCheck['http'], url: URL): boolean =>
  version === '2' && proxy === undefined && url.protocol === 'http:';

export const noHttp2 = (): ProbeFailure =>
  new ProbeFailure('protocol_error', 'the server does not speak HTTP/2');
