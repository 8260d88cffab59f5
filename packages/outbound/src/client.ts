/**
 * The HTTP client for everything that is not a probe. Unlike `fetch`, it reaches every port, uses
 * the environment's proxy, and follows redirects only on request.
 */
import { Agent as HttpAgent, type ClientRequestArgs } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { Agent, Dispatcher } from 'undici';
import { Dialer, proxyRefusal, type DialOptions } from './dialer.ts';
import { authority, failureAt, OutboundError } from './failure.ts';
import { NO_METADATA } from './guard.ts';
import { credentialsHeader } from './proxy.ts';
import { Reply } from './reply.ts';

const MAX_REDIRECTS = 10;
const MAX_FETCH_BYTES = 4 * 1024 * 1024;

export interface ClientOptions extends DialOptions {
  readonly limits?: Pick<Agent.Options, 'headersTimeout' | 'bodyTimeout' | 'maxResponseSize'>;
  /** Follows the redirects from the first one that leads to another host, with its own guard. */
  readonly otherHosts?: OutboundClient;
}

export interface OutboundRequest {
  readonly method?: string;
  /** Names are in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | null;
  /** Ends the request, and the reading of its body. */
  readonly signal?: AbortSignal | undefined;
  readonly followRedirects?: boolean;
  /** Called once the body, if it has one, is written to a connection: the server may act on it from then on. */
  readonly onSent?: () => void;
}

interface Pools {
  readonly toOrigins: Agent;
  readonly toProxies: Agent;
}

/** Keeps connections open for a few seconds; idle ones do not keep the process alive. */
export class OutboundClient {
  readonly #options: ClientOptions;
  readonly #dialer: Dialer;
  #pools: Promise<Pools> | undefined;

  constructor(options: ClientOptions = {}) {
    this.#options = options;
    this.#dialer = new Dialer(options);
  }

  /** Returns the response, whatever its status. Throws `OutboundError` if there is none. */
  async request(target: string | URL, request: OutboundRequest = {}): Promise<Reply> {
    let [url, next] = [parseUrl(target), request];
    let other: OutboundClient | undefined;
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      const reply = await (other ?? this).#send(url, next);
      const location = REDIRECTS.has(reply.status) ? reply.header('location') : null;
      if (request.followRedirects !== true || location === null) return reply;
      reply.discard();
      const to = parseUrl(location, url);
      if (to.hostname !== url.hostname) other = this.#options.otherHosts;
      [url, next] = [to, redirected(next, reply.status, to.origin === url.origin)];
    }
    throw new OutboundError('EREDIRECTS', `${url.host}: more than ${MAX_REDIRECTS} redirects`);
  }

  /** A direct TCP connection that the guard allows. Throws `OutboundError`. */
  connect(host: string, port: number): Promise<Socket> {
    return this.#dialer.connect(host, port);
  }

  /** A connection to the URL's server, through the proxy and with TLS. Throws `OutboundError`. */
  open(target: string | URL): Promise<Socket> {
    return this.#dialer.open(parseUrl(target));
  }

  /** Opens a connection to the URL's server and closes it. Throws `OutboundError`. */
  async reach(target: string | URL): Promise<void> {
    (await this.open(target)).destroy();
  }

  /** For libraries that take a `fetch`. It reads the whole body, of at most 4 MiB. */
  readonly fetch = async (url: string, options: object): Promise<Response> => {
    const init: RequestInit = options;
    const asked = new Request(url, init);
    const reply = await this.request(url, {
      method: asked.method,
      headers: Object.fromEntries(asked.headers),
      body: asked.body === null ? null : new Uint8Array(await asked.arrayBuffer()),
      signal: init.signal ?? undefined,
    });
    const { host } = new URL(url);
    const body = await reply.bytes(MAX_FETCH_BYTES).catch((error: unknown) => {
      throw failureAt(host, error);
    });
    if (body === null) throw new OutboundError('EMSGSIZE', `${host}: the answer exceeds 4 MiB`);
    const headers = Object.keys(reply.headers).map((name): [string, string] => [
      name,
      reply.header(name) ?? '',
    ]);
    return new Response(body.length === 0 ? null : body, { status: reply.status, headers });
  };

  /** For libraries that are built on `node:http`. */
  nodeAgent(protocol: string): HttpAgent {
    const agent = new (protocol === 'https:' ? HttpsAgent : HttpAgent)({ keepAlive: true });
    const createConnection = ({ host, port }: ClientRequestArgs, done: Connected): void => {
      const url = new URL(`${protocol}//${authority(host ?? '', Number(port))}`);
      report(this.#dialer.open(url), done);
    };
    return Object.assign(agent, { createConnection });
  }

  /** For libraries that open WebSockets with undici. A pool forgets an upgraded socket, so `close` ends those too. */
  async openSocketPool(): Promise<{ dispatcher: Dispatcher; close: () => Promise<void> }> {
    const sockets: Promise<Socket>[] = [];
    const dispatcher = await this.#openPool((url) => {
      const opening = this.#dialer.open(url);
      sockets.push(opening);
      return opening;
    });
    const close = (): Promise<void> => {
      for (const opening of sockets) opening.then((one) => one.destroy()).catch(() => undefined);
      return dispatcher.destroy();
    };
    return { dispatcher, close };
  }

  /** Ends all connections and requests. */
  async close(): Promise<void> {
    const pools = await this.#pools;
    await Promise.all([pools?.toOrigins.destroy(), pools?.toProxies.destroy()]);
  }

  async #send(url: URL, request: OutboundRequest): Promise<Reply> {
    const { method = 'GET', signal } = request;
    const { body, length } = watchBody(request);
    const headers = {
      'user-agent': 'TrustMonitor',
      ...credentialsHeader('authorization', url),
      ...request.headers,
      ...(length !== undefined && { 'content-length': String(length) }),
    };
    const path = url.pathname + url.search;
    const common = { method, body, signal: signal ?? null };
    try {
      const { toOrigins, toProxies } = await (this.#pools ??= this.#openPools());
      // Proxies often allow tunnels only to port 443. Only a pinned address needs one.
      const proxy = url.protocol === 'http:' ? this.#dialer.proxyFor(url) : null;
      if (proxy === null || !(await this.#dialer.passesToProxy(url))) {
        return await dispatch(toOrigins, { ...common, origin: url.origin, path, headers }, signal);
      }
      const forwarded = {
        origin: proxy.origin,
        path: url.origin + path,
        headers: { ...headers, host: url.host, ...credentialsHeader('proxy-authorization', proxy) },
      };
      const reply = await dispatch(toProxies, { ...common, ...forwarded }, signal);
      if (reply.status !== 407) return reply;
      reply.discard();
      throw proxyRefusal(proxy, url.host, reply.status);
    } catch (error) {
      throw failureAt(url.host, error);
    }
  }

  async #openPools(): Promise<Pools> {
    return {
      toOrigins: await this.#openPool((url) => this.#dialer.open(url)),
      toProxies: await this.#openPool((url) => this.#dialer.openProxy(url)),
    };
  }

  /** undici is loaded at the first request: most agents never send one. */
  async #openPool(open: (url: URL) => Promise<Socket>): Promise<Agent> {
    // The bundled program has only the default export of a CommonJS module.
    const { Agent } = (await import('undici')).default;
    return new Agent({
      ...this.#options.limits,
      connect: ({ protocol, hostname, port }, done) => {
        const host = hostname.includes(':') ? `[${hostname}]` : hostname;
        report(open(new URL(`${protocol}//${host}:${port}`)), done);
      },
    });
  }
}

/** For addresses that the user of this process chose. */
export const outbound = new OutboundClient({ guard: NO_METADATA });

type Connected = (...result: [null, Socket] | [Error, null]) => void;

function report(opening: Promise<Socket>, done: Connected): void {
  opening.then(
    (socket) => done(null, socket.setKeepAlive(true, 60_000)),
    (error: unknown) => done(error as Error, null),
  );
}

/** undici reads a stream only once it has a connection. With a length, it is not sent in chunks. */
function watchBody({ body = null, onSent }: OutboundRequest) {
  if (onSent === undefined || body === null || body.length === 0) return { body };
  const bytes = Buffer.from(body);
  const chunks = function* () {
    yield bytes;
    onSent();
  };
  // undici takes any iterable, although its types name only streams.
  return { body: chunks() as unknown as Readable, length: bytes.length };
}

/** undici notices a signal only once it has a connection. */
function dispatch(
  pool: Agent,
  options: Dispatcher.RequestOptions,
  signal: AbortSignal | undefined,
): Promise<Reply> {
  signal?.throwIfAborted();
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal?.reason as Error);
    signal?.addEventListener('abort', abort);
    void pool
      .request(options)
      .then((response) => resolve(new Reply(response)), reject)
      .finally(() => signal?.removeEventListener('abort', abort));
  });
}

function parseUrl(target: string | URL, base?: URL): URL {
  const url = URL.canParse(String(target), base?.href) ? new URL(target, base) : null;
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  throw new OutboundError('EINVAL', 'the address is not an http or https URL');
}

const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/** As browsers do: only 307 and 308 keep the method, and credentials stay with their origin. */
function redirected(from: OutboundRequest, status: number, isSameOrigin: boolean): OutboundRequest {
  const headers = Object.entries(from.headers ?? {}).filter(
    ([name]) => isSameOrigin || name !== 'authorization',
  );
  return {
    ...from,
    headers: Object.fromEntries(headers),
    ...(status < 307 && { method: 'GET', body: null }),
  };
}
