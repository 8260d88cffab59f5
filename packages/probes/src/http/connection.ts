/** Opens the connection for a request, directly or through the monitor's proxy. */
import type { TLSSocket } from 'node:tls';
import { type HttpCheck, isIdempotent, isStrictAbout } from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import { connectTcp, connectTls, upgradeToTls } from '../net/connect.ts';
import { hostAndPort } from '../net/host-name.ts';
import { tlsProfile } from '../net/tls-profile.ts';
import type { Run } from '../run.ts';
import type { Connection } from './exchange.ts';
import { Http1Connection } from './http1.ts';
import { Http2Connection } from './http2.ts';
import { connectToProxy, openTunnel, requestThrough } from './proxy.ts';
import type { Hop } from './request.ts';

const ALPN = { '1.1': [], '2': ['h2'], auto: ['h2', 'http/1.1'] } as const;

export async function connectFor(run: Run, check: HttpCheck, hop: Hop): Promise<Connection> {
  const connection = await open(run, check, hop);
  if (check.http.idempotent !== true && !isIdempotent(hop.method)) run.context.forbidRetry?.();
  return connection;
}

async function open(run: Run, { http }: HttpCheck, hop: Hop): Promise<Connection> {
  const { ipFamily, proxy, version } = http;
  const { host, port } = hostAndPort(hop.url);
  const target = { host, port, ipFamily };
  if (hop.url.protocol !== 'https:') {
    if (proxy !== undefined) {
      const socket = await connectToProxy(run, proxy, host);
      return new Http1Connection(run, socket, (request) => requestThrough(run, proxy, request));
    }
    const socket = await connectTcp(run, target);
    return speaksPlainHttp2(run, http, hop.url)
      ? new Http2Connection(run, socket)
      : new Http1Connection(run, socket);
  }

  // The client certificate is sent only to the monitor's own host.
  const profile = tlsProfile(http.tls, hop.isTrusted ? run.secrets : null);
  let socket: TLSSocket;
  if (proxy === undefined) {
    socket = await connectTls(run, target, profile, ALPN[version]);
  } else {
    const tunnel = await connectToProxy(run, proxy, host);
    await openTunnel(run, proxy, tunnel, target);
    socket = await upgradeToTls(run, tunnel, target, profile, ALPN[version]);
  }
  if (socket.alpnProtocol === 'h2') return new Http2Connection(run, socket);
  if (version !== '2') return new Http1Connection(run, socket);
  throw noHttp2();
}

/** With prior knowledge (RFC 9113 section 3.3). Proxies take plain requests only in HTTP/1.1. */
export const speaksPlainHttp2 = (
  run: Run,
  { version, proxy }: HttpCheck['http'],
  url: URL,
): boolean =>
  version === '2' &&
  proxy === undefined &&
  url.protocol === 'http:' &&
  isStrictAbout(run.context, 'plainHttp2');

export const noHttp2 = (): ProbeFailure =>
  new ProbeFailure('protocol_error', 'the server does not speak HTTP/2');
