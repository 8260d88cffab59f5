/** Opens the connection for a URL: direct or through a proxy's tunnel, then TLS. */
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { isIP, type Socket } from 'node:net';
import tls from 'node:tls';
import { trustedAuthorities } from './authorities.ts';
import { authority, endpoint, failureAt, OutboundError } from './failure.ts';
import type { Guard } from './guard.ts';
import { OUTBOUND_HANDSHAKE } from './handshake.ts';
import { chooseProxy, credentialsHeader, type Environment } from './proxy.ts';
import { CONNECT_TIMEOUT_MS, connectTcp, systemResolve, type Resolve } from './race.ts';

export interface DialOptions {
  /** Holds the proxy variables and `TM_OUTBOUND_CA_FILE`. The default is the process's. */
  readonly env?: Environment;
  /** Trusted authorities as PEM, in place of the defaults. */
  readonly ca?: string | undefined;
  /** Accepts any certificate: only for content that the caller verifies otherwise. */
  readonly insecure?: boolean;
  readonly guard?: Guard;
  readonly resolve?: Resolve;
  /** For each step: TCP, the tunnel, TLS. */
  readonly connectTimeoutMs?: number;
}

export class Dialer {
  readonly #options: DialOptions;
  /** Kept, because parsing the authorities takes tens of milliseconds. */
  #context: tls.SecureContext | undefined;

  constructor(options: DialOptions) {
    this.#options = options;
  }

  proxyFor(url: URL): URL | null {
    return chooseProxy(url, this.#options.env ?? process.env);
  }

  /** Throws `OutboundError`. */
  async open(url: URL): Promise<Socket> {
    const proxy = this.proxyFor(url);
    if (proxy !== null) return this.#secure(url, await this.#tunnel(proxy, url));
    return this.#direct(url, (host) => this.#allowedAddresses(host));
  }

  /** Plain TCP, which HTTP proxies are not for. Throws `OutboundError`. */
  connect(host: string, port: number): Promise<Socket> {
    const timeoutMs = this.#options.connectTimeoutMs;
    return connectTcp({ host, port, timeoutMs, resolve: (name) => this.#allowedAddresses(name) });
  }

  /** The operator chose the proxy, so the guard does not apply to it. */
  async openProxy(proxy: URL): Promise<Socket> {
    return this.#direct(proxy, this.#options.resolve).catch((cause: unknown) => {
      throw new OutboundError('EPROXY', `the proxy fails: ${(cause as Error).message}`, cause);
    });
  }

  async #direct(url: URL, resolve: Resolve | undefined): Promise<Socket> {
    const timeoutMs = this.#options.connectTimeoutMs;
    return this.#secure(url, await connectTcp({ ...endpoint(url), timeoutMs, resolve }));
  }

  async #allowedAddresses(host: string): ReturnType<Resolve> {
    const { guard, resolve = systemResolve } = this.#options;
    const found = await resolve(host);
    const refusals = await Promise.all(
      found.map(async ({ address }) => (await guard?.refusal(address, host)) ?? null),
    );
    if (refusals.includes(null)) return found.filter((_, i) => refusals[i] === null);
    throw new OutboundError('EFORBIDDEN', `${host} has no public address: ${refusals.join(', ')}`);
  }

  /** Whether a proxy may be given the URL's host as it is. Throws `OutboundError` if it is refused. */
  async passesToProxy(url: URL): Promise<boolean> {
    const { guard } = this.#options;
    if (guard === undefined) return true;
    const { host } = endpoint(url);
    if (isIP(host) !== 0) await this.#allowedAddresses(host);
    return guard.trustsProxy === true;
  }

  /** A proxy that is not trusted gets a checked address: it might resolve the name to another. */
  async #tunnel(proxy: URL, url: URL): Promise<Socket> {
    const { host, port } = endpoint(url);
    if (await this.passesToProxy(url)) return this.#askForTunnel(proxy, authority(host, port));
    const allowed = await this.#allowedAddresses(host).catch((error: unknown) => {
      throw failureAt(`cannot resolve ${host}`, error);
    });
    let failure: unknown;
    for (const { address } of allowed.toSorted((a, b) => a.family - b.family)) {
      try {
        return await this.#askForTunnel(proxy, authority(address, port));
      } catch (error) {
        failure ??= error;
      }
    }
    throw failure;
  }

  async #askForTunnel(proxy: URL, target: string): Promise<Socket> {
    const socket = await this.openProxy(proxy);
    const asking = request({
      method: 'CONNECT',
      path: target,
      headers: { host: target, ...credentialsHeader('proxy-authorization', proxy) },
      createConnection: () => socket,
    });
    asking.on('error', () => undefined).end();
    try {
      const answer = await once(asking, 'connect', { signal: this.#timeLimit() });
      const status = (answer[0] as IncomingMessage).statusCode ?? 0;
      if (status >= 200 && status < 300) return socket.on('error', () => undefined);
      throw proxyRefusal(proxy, target, status);
    } catch (error) {
      socket.destroy();
      const { message } = failureAt(`the proxy ${proxy.host}`, withoutAbort(error));
      throw new OutboundError('EPROXY', message, error);
    }
  }

  async #secure(url: URL, socket: Socket): Promise<Socket> {
    if (url.protocol !== 'https:') return socket;
    const { ca, env, insecure = false } = this.#options;
    const { host } = endpoint(url);
    try {
      this.#context ??= tls.createSecureContext({
        ...OUTBOUND_HANDSHAKE,
        ca: trustedAuthorities(ca, env),
      });
      const secured = tls.connect({
        socket,
        host,
        ...(isIP(host) === 0 && { servername: host }),
        ...(insecure && { rejectUnauthorized: false }),
        secureContext: this.#context,
        ALPNProtocols: ['http/1.1'],
      });
      secured.on('error', () => undefined);
      await once(secured, 'secureConnect', { signal: this.#timeLimit() });
      return secured;
    } catch (error) {
      socket.destroy();
      throw failureAt(`TLS with ${url.host}`, withoutAbort(error));
    }
  }

  #timeLimit(): AbortSignal {
    return AbortSignal.timeout(this.#options.connectTimeoutMs ?? CONNECT_TIMEOUT_MS);
  }
}

export function proxyRefusal(proxy: URL, target: string, status: number): OutboundError {
  const advice = status === 407 ? '; check the user name and password in its URL' : '';
  const message = `the proxy ${proxy.host} answers HTTP ${status} for ${target}${advice}`;
  return new OutboundError('EPROXY', message);
}

/** `once` wraps the reason of its signal. */
const withoutAbort = (error: unknown): unknown =>
  error instanceof Error && error.name === 'AbortError' ? error.cause : error;
