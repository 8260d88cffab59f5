/** Opens the connection for one request, directly or through the monitor's proxy. */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { HttpCheck, HttpProxy } from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import { connectTcp, connectTls, type Endpoint, upgradeToTls } from '../net/connect.ts';
import { type TlsProfile, tlsProfile } from '../net/tls-profile.ts';
import type { Run } from '../run.ts';
import type { Exchange, WireRequest } from './exchange.ts';
import { exchangeHttp1 } from './http1.ts';
import { exchangeHttp2 } from './http2.ts';
import { connectToProxy, openTunnel, requestThrough } from './proxy.ts';
import type { Hop } from './request.ts';

const ALPN = { '1.1': [], '2': ['h2'], auto: ['h2', 'http/1.1'] } as const;

export interface Connection {
  readonly socket: Socket;
  readonly exchange: Exchange;
  /** Rewritten for the proxy, if needed. */
  readonly request: WireRequest;
}

export async function connectFor(
  run: Run,
  { http: settings }: HttpCheck,
  hop: Hop,
): Promise<Connection> {
  const { url } = hop;
  const { ipFamily, proxy, version } = settings;
  const isSecure = url.protocol === 'https:';
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1');
  const port = Number(url.port === '' ? (isSecure ? 443 : 80) : url.port);
  const target = { host, port, ipFamily };
  if (!isSecure) {
    const request = proxy === undefined ? hop : requestThrough(run, proxy, hop);
    const socket = await (proxy === undefined
      ? connectTcp(run, target)
      : connectToProxy(run, proxy, host));
    return { socket, exchange: exchangeHttp1, request };
  }

  // The client certificate is sent only to the monitor's own host.
  const profile = tlsProfile(settings.tls, hop.isTrusted ? run.secrets : null);
  const socket = await (proxy === undefined
    ? connectTls(run, target, profile, ALPN[version])
    : connectThrough(run, proxy, target, profile, ALPN[version]));
  if (socket.alpnProtocol === 'h2') return { socket, exchange: exchangeHttp2, request: hop };
  if (version !== '2') return { socket, exchange: exchangeHttp1, request: hop };
  throw new ProbeFailure('protocol_error', 'the server does not speak HTTP/2');
}

async function connectThrough(
  run: Run,
  proxy: HttpProxy,
  target: Endpoint,
  profile: TlsProfile,
  alpn: readonly string[],
): Promise<TLSSocket> {
  const tunnel = await connectToProxy(run, proxy, target.host);
  await openTunnel(run, proxy, tunnel, target);
  return upgradeToTls(run, tunnel, target, profile, alpn);
}
