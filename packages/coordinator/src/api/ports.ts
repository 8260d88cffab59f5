/**
 * The ports of the API and their connections, which outlast a reload. Each request goes to the newest API, so a client
 * meets neither a closed port nor a closed connection while one API replaces another.
 *
 *     closed -- the first API is ready ---> open
 *     open ---- another API is ready -----> open    the older one answers the requests that it has
 *     open ---- the last API is retired --> closed  after its last requests
 */
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { Socket } from 'node:net';
import type { Logger } from 'pino';
import type { Api } from './app.ts';
import { LastRequests } from './http/last-requests.ts';
import { listenTls } from './http/listen-tls.ts';
import { handleClientError } from './http/problems.ts';
import type { TlsSettings } from './http/tls-settings.ts';
import { asksForWebSocket } from './http/upgrades.ts';
import { listen } from './listen.ts';

interface Addresses {
  readonly httpHost: string;
  readonly httpPort: number;
  readonly tls?: TlsSettings | null;
}

interface Served {
  /** Its own server never listens, and only gets the events of ours. */
  readonly api: Api;
  readonly requests: LastRequests;
}

export class ApiPorts {
  readonly #addresses: Addresses;
  readonly #log: Logger;
  #listening: AsyncDisposableStack | null = null;
  /** Oldest first. */
  #served: Served[] = [];
  #server: Server | null = null;
  #url: string | null = null;

  constructor(addresses: Addresses, log: Logger) {
    this.#addresses = addresses;
    this.#log = log;
  }

  /** Returns the URL of the plain port. Throws `port.taken` or `config.invalid`; call `retire` then too. */
  async leadTo(api: Api): Promise<string> {
    await api.ready();
    this.#served.push({ api, requests: new LastRequests() });
    this.#url ??= await this.#open(api.server);
    return this.#url;
  }

  /** Closes the API after its last requests, and the ports if no other API is left. */
  async retire(api: Api): Promise<void> {
    const requests = this.#served.find((one) => one.api === api)?.requests;
    const others = this.#served.filter((one) => one.api !== api);
    const isLast = others.length === 0;
    if (isLast) requests?.endConnections();
    else this.#served = others;
    await requests?.finish();
    // A proxy tries another coordinator after a refused connection, but not after the 503 of an API that closes.
    if (isLast) await this.#listening?.disposeAsync();
    try {
      await api.close();
    } finally {
      requests?.abort();
      if (isLast) this.#endConnections();
    }
  }

  async #open({ keepAliveTimeout, requestTimeout }: Server): Promise<string> {
    const { httpHost: host, httpPort: port, tls } = this.#addresses;
    const server = Object.assign(createServer({ shouldUpgradeCallback: asksForWebSocket }), {
      keepAliveTimeout,
      requestTimeout,
    });
    server.on('request', (request, response) => {
      const newest = this.#served.at(-1);
      newest?.requests.add(response);
      newest?.api.server.emit('request', request, response);
    });
    server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
      if (!this.#served.at(-1)?.api.server.emit('upgrade', request, socket, head)) socket.destroy();
    });
    server.on('clientError', handleClientError);
    this.#server = server;
    const listening = (this.#listening = new AsyncDisposableStack());
    const url = await listen(server, { host, port }, listening);
    if (tls) {
      const secure = await listenTls(server, tls, this.#log);
      listening.defer(() => secure.close());
    }
    return url;
  }

  #endConnections(): void {
    this.#server?.closeAllConnections();
    this.#served = [];
    this.#server = null;
    this.#url = null;
  }
}
