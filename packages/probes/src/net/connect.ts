/** Fresh connections, timed by the socket's own events. */
import net, { isIP } from 'node:net';
import tls, { type TLSSocket } from 'node:tls';
import type { CheckDefinition, IpFamily } from '@trustmonitor/protocol';
import type { TlsServer } from '../probe.ts';
import type { Run } from '../run.ts';
import { certificateName } from './host-name.ts';
import { connectFirst } from './connect-first.ts';
import { type Route, shakeHands } from './handshake.ts';
import type { Candidates } from './race.ts';
import { resolveTarget } from './resolve.ts';
import type { TlsProfile } from './tls-profile.ts';
import { secure } from './verify-peer.ts';

export interface Endpoint {
  /** A name or an address, as configured. */
  readonly host: string;
  readonly port: number;
  readonly ipFamily: IpFamily;
}

export function ipFamilyOf(check: CheckDefinition): IpFamily {
  // Each type has its settings under its own name.
  const settings = check as unknown as Record<string, { readonly ipFamily?: IpFamily }>;
  return settings[check.type]?.ipFamily ?? 'any';
}

/** Connects with TLS if there is a profile. */
export function connectTo(
  run: Run,
  endpoint: Endpoint,
  profile: TlsProfile | null,
  alpn: readonly string[] = [],
): Promise<net.Socket> {
  return profile === null ? connectTcp(run, endpoint) : connectTls(run, endpoint, profile, alpn);
}

/** Resolves the host, and connects to the first of its permitted addresses that answers. */
export async function connectTcp(
  run: Run,
  { host, port, ipFamily }: Endpoint,
): Promise<net.Socket> {
  const addresses = await resolveTarget(run, host, ipFamily);
  return connectFirst(run, addresses, (address) =>
    net.connect({ host: address, port, autoSelectFamily: false }),
  );
}

export async function connectTls(
  run: Run,
  endpoint: Endpoint,
  profile: TlsProfile,
  alpn: readonly string[],
): Promise<TLSSocket> {
  const addresses = await resolveTarget(run, endpoint.host, endpoint.ipFamily);
  return shakeHands(run, routeDirectly(endpoint, addresses, profile, alpn));
}

/** TCP and TLS in one go: `tls.connect` around an existing socket makes two of them. */
export function routeDirectly(
  { host, port }: Pick<Endpoint, 'host' | 'port'>,
  candidates: Candidates<string>,
  profile: TlsProfile,
  alpn: readonly string[],
): Route {
  let addresses = candidates;
  const name = profile.serverName ?? host;
  return {
    host,
    profile,
    listServers: () => addresses.known.map((address) => ({ host: address, port, name })),
    async open(run, context) {
      const options = optionsFor(host, profile, alpn, context);
      const socket = await connectFirst(run, addresses, (address) =>
        startTls({ ...options, host: address, port, autoSelectFamily: false }),
      );
      if (run.seen.address !== null) addresses = { known: [run.seen.address], later: null };
      return socket;
    },
  };
}

/** `openTunnel` is called for each handshake. */
export function routeThrough(
  openTunnel: (run: Run) => Promise<net.Socket>,
  server: TlsServer,
  profile: TlsProfile,
  alpn: readonly string[],
): Route {
  const { host } = server;
  return {
    host,
    profile,
    listServers: () => [server],
    open: async (run, context) =>
      startTlsOver(await openTunnel(run), optionsFor(host, profile, alpn, context)),
  };
}

/** STARTTLS. A second handshake would need the whole conversation again, so this one accepts all that it may. */
export function upgradeToTls(
  run: Run,
  socket: net.Socket,
  { host }: Pick<Endpoint, 'host'>,
  profile: TlsProfile,
): Promise<TLSSocket> {
  const context = profile.contextFor(profile.hello, profile.allowsLegacy);
  return secure(run, startTlsOver(socket, optionsFor(host, profile, [], context)), host, profile);
}

function startTlsOver(socket: net.Socket, options: tls.ConnectionOptions): TLSSocket {
  socket.removeAllListeners('data').removeAllListeners('end').removeAllListeners('close');
  return startTls({ ...options, socket });
}

function optionsFor(
  host: string,
  profile: TlsProfile,
  alpn: readonly string[],
  secureContext: tls.SecureContext,
): tls.ConnectionOptions & Pick<tls.TLSSocketOptions, 'requestOCSP'> {
  const name = certificateName(profile.serverName ?? host);
  return {
    secureContext,
    // Addresses are not sent as names (RFC 6066 section 3).
    ...(isIP(name) === 0 && { servername: name }),
    ...(alpn.length > 0 && { ALPNProtocols: [...alpn] }),
    requestOCSP: true,
    // Verified afterwards, so that a bad certificate can be reported.
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  };
}

/**
 * Node parses the whole chain for `checkServerIdentity`, a fifth of a handshake's CPU time, so
 * `getPeerCertificate` is stubbed. `sent-chain.ts` reads what is needed.
 */
function startTls(options: tls.ConnectionOptions & { autoSelectFamily?: boolean }): TLSSocket {
  const socket = tls.connect(options).once('close', dropListeners);
  return Object.assign(socket, { getPeerCertificate: () => ({}) });
}

/**
 * Node defines an accessor for each TLS socket, which V8 frees only in a full collection. Until then, the socket's
 * listeners would keep the whole attempt and its body in memory.
 */
function dropListeners(this: TLSSocket): void {
  // An unhandled error would crash the process.
  this.removeAllListeners().on('error', ignore);
}

const ignore = (): void => undefined;
