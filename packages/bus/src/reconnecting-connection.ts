/** One NATS connection. It reconnects indefinitely, and buffers nothing while disconnected. */
import {
  TrustMonitorError,
  certificateProblem,
  inboxPrefix,
  isGatewayUrl,
} from '@trustmonitor/protocol';
import {
  connect,
  errors,
  headers,
  type Authenticator,
  type ConnectionOptions,
  type Msg,
  type NatsConnection,
} from '@nats-io/transport-node';
import { OUTBOUND_HANDSHAKE, trustMachineAuthorities } from '@trustmonitor/outbound';
import { finishesWithin, stretchIfStarved } from '@trustmonitor/timeouts';
import { keyPairOf } from './nkeys.ts';
import { GatewayDialer } from './websocket.ts';

export interface BusOptions {
  /**
   * `nats://host:port`, comma-separated. `tls://` requires encryption, whatever the server offers.
   * Or the `ws://` or `wss://` URL of a coordinator's gateway.
   */
  readonly url: string;
  /** The authorities trusted for `tls://` and `wss://`, as PEM, if not the defaults. */
  readonly ca?: string | undefined;
  /** Name of this client: shown by the broker, and the owner of its inbox. */
  readonly client: string;
  /** NKey seed (`SU...`); null for a broker without authentication. */
  readonly seed: string | null;
  /** Called on each connect. Null or absent if the NKey is in the broker's configuration. */
  readonly credential?: () => string | null;
  /** Receives each change of the connection, for logs and self-monitoring. */
  readonly onStatus?: (status: BusStatus) => void;
  /** Called whenever the reason for a failing connection changes. */
  readonly onRefused?: (reason: string) => void;
}

export type BusStatus =
  | { readonly type: 'connected'; readonly server: string }
  | { readonly type: 'disconnected' }
  | { readonly type: 'error'; readonly error: Error }
  | { readonly type: 'closed' };

/** A received message. */
export interface Delivery {
  readonly subject: string;
  readonly data: Uint8Array;
  /** See `Bus.request`. */
  readonly details?: string | undefined;
  respond(data: Uint8Array): void;
}

export interface Bus {
  readonly connected: boolean;
  /** Host and port of the broker that it is, or last was, connected to. */
  readonly server: string;
  /** Whether another connection may lead to another broker. In a cluster, one name can stand for several. */
  readonly hasOtherServers: boolean;
  /** This client's address, as the broker sees it. */
  readonly address: string | null;
  /** The version of the broker that it is, or last was, connected to. */
  readonly serverVersion: string | null;
  /** Sends at most once. While disconnected, sends nothing and returns false. */
  publish(subject: string, data: Uint8Array, replyTo?: string): boolean;
  /** Rejects with `nats.unavailable` when no answer came in time. `details` is one line, sent as a header. */
  request(
    subject: string,
    data: Uint8Array,
    timeoutMs: number,
    details?: string,
  ): Promise<Uint8Array>;
  /** Calls `handle` for each message, and reports its failures to `onStatus`. The subscription outlives reconnections. */
  subscribe(
    subject: string,
    handle: (delivery: Delivery) => unknown,
    options?: { readonly queue?: string },
  ): { unsubscribe(): void };
  /** Resolves when the broker has everything published so far. */
  flush(): Promise<void>;
  /** Flushes, then reconnects with the newest credential. Never rejects. */
  reconnect(): Promise<void>;
  /** The same, beginning with the next broker. */
  switchServer(): Promise<void>;
  /** Drains and closes the connection. */
  close(): Promise<void>;
}

export const PING_INTERVAL_MS = 3_000;
const DETAILS_HEADER = 'Tm-Details';
const RECONNECT_WAIT_MS = 500;
const CLOSE_LIMIT_MS = 2_000;
/** Per attempt. With the default of 20 s, a dead host delays trying the others. */
const CONNECT_LIMIT_MS = 5_000;
/** Longer than a broker restart. */
const DIAGNOSE_AFTER_MS = 5_000;
const DIAGNOSE_EVERY_MS = 30_000;

/** Throws `nats.unavailable` if the broker is not reachable within `waitMs` or refuses the key. */
export async function connectBus(options: BusOptions, waitMs = 10_000): Promise<Bus> {
  const giveUpAt = performance.now() + stretchIfStarved(waitMs);
  const dialling = withDialer(options);
  const refusals = new Refusals(dialling);
  for (;;) {
    try {
      return wrap(await open(dialling), refusals, dialling);
    } catch (cause) {
      if (isRefusal(cause) || performance.now() >= giveUpAt) throw unavailable(options.url, cause);
      refusals.note(cause);
    }
    await new Promise((resolve) => setTimeout(resolve, RECONNECT_WAIT_MS));
  }
}

/** Resolves if the broker answers, if only to refuse a client without a key. Throws `nats.unavailable`. */
export async function reachBroker(url: string, ca?: string): Promise<void> {
  const attempt = open(withDialer({ url, ca, client: 'joining', seed: null })).then(
    (connection) => connection.close(),
    (cause: unknown) => {
      if (!isRefusal(cause)) throw unavailable(url, cause);
    },
  );
  // The client tries brokers and their addresses one after another, and the first may be silent.
  if (await finishesWithin(2 * CONNECT_LIMIT_MS, attempt)) return;
  throw unavailable(url, new Error('no answer in time'));
}

interface Dialling extends BusOptions {
  readonly gateway?: GatewayDialer;
}

const withDialer = (options: BusOptions): Dialling =>
  isGatewayUrl(options.url) ? { ...options, gateway: new GatewayDialer(options) } : options;

/** Reports why connecting fails. The client retries silently, so a separate connection finds the reason. */
class Refusals {
  readonly #options: Dialling;
  #lastReason: string | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: Dialling) {
    this.#options = options;
  }

  note(cause: unknown): void {
    const reason = reasonOf(cause);
    if (reason === this.#lastReason) return;
    this.#lastReason = reason;
    this.#options.onRefused?.(reason);
  }

  onDisconnect(): void {
    if (this.#options.onRefused !== undefined) this.#diagnoseIn(DIAGNOSE_AFTER_MS);
  }

  reset(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#lastReason = null;
  }

  #diagnoseIn(delayMs: number): void {
    clearTimeout(this.#timer);
    const timer = setTimeout(() => void this.#diagnose(timer), delayMs);
    timer.unref();
    this.#timer = timer;
  }

  async #diagnose(timer: NodeJS.Timeout): Promise<void> {
    try {
      await (await open(this.#options)).close();
    } catch (cause) {
      if (this.#timer === timer) this.note(cause);
    }
    if (this.#timer === timer) this.#diagnoseIn(DIAGNOSE_EVERY_MS);
  }
}

/** The broker that a connection is leaving. The client would otherwise try it again before the next. */
const leaving = new WeakMap<NatsConnection, string>();

async function open(options: Dialling): Promise<NatsConnection> {
  let connection: NatsConnection | undefined = undefined;
  connection = await dial(options, {
    servers: options.url.split(','),
    timeout: stretchIfStarved(CONNECT_LIMIT_MS),
    name: options.client,
    inboxPrefix: inboxPrefix(options.client),
    maxReconnectAttempts: -1,
    reconnectTimeWait: RECONNECT_WAIT_MS,
    reconnectJitter: 500,
    reconnectToServer(pool) {
      if (connection === undefined) return null;
      const left = leaving.get(connection);
      leaving.delete(connection);
      return pool.find(({ listen }) => listen !== left) ?? null;
    },
    // Otherwise a refused client cycles through a cluster's servers endlessly, without a pause.
    ignoreAuthErrorAbort: false,
    pingInterval: PING_INTERVAL_MS,
    maxPingOut: 2,
    ...(options.seed === null ? {} : { authenticator: authenticatorOf(options, options.seed) }),
  });
  // From now on, retry: authorisation may succeed after a reload or with a new credential.
  (connection as NatsConnection & { options: ConnectionOptions }).options.ignoreAuthErrorAbort =
    true;
  return connection;
}

function dial({ gateway, url, ca }: Dialling, common: ConnectionOptions): Promise<NatsConnection> {
  if (gateway !== undefined) return gateway.connect(common);
  // The client ignores the URL scheme, and would accept a downgrade to plain text.
  const needsTls = /(^|,)\s*tls:/i.test(url);
  if (needsTls) trustMachineAuthorities();
  const tls = { ...OUTBOUND_HANDSHAKE, ...(ca !== undefined && { ca }) };
  return connect({ ...common, ...(needsTls && { tls }) });
}

function authenticatorOf({ credential }: BusOptions, seed: string): Authenticator {
  return (nonce = '') => {
    const pair = keyPairOf(seed);
    const sig = nonce === '' ? '' : Buffer.from(pair.sign(Buffer.from(nonce))).toString('base64');
    const jwt = credential?.() ?? null;
    return { nkey: pair.getPublicKey(), sig, ...(jwt !== null && { jwt }) };
  };
}

function wrap(connection: NatsConnection, refusals: Refusals, options: Dialling): Bus {
  const { gateway, url } = options;
  // The client would name a gateway by its host and port.
  const onStatus = (status: BusStatus): void =>
    options.onStatus?.(
      status.type === 'connected' && gateway ? { ...status, server: url } : status,
    );
  let connected = true;
  onStatus({ type: 'connected', server: connection.getServer() });
  void watch(connection, (status) => {
    if (status.type !== 'error') connected = status.type === 'connected';
    if (status.type === 'disconnected') refusals.onDisconnect();
    else if (status.type !== 'error') refusals.reset();
    onStatus(status);
  });
  const bus: Bus = {
    get server() {
      return gateway ? url : connection.getServer();
    },
    get hasOtherServers() {
      return url.includes(',') || connection.info?.cluster !== undefined;
    },
    get connected() {
      return connected && !connection.isClosed();
    },
    get serverVersion() {
      return connection.info?.version ?? null;
    },
    get address() {
      return gateway?.address ?? connection.info?.client_ip ?? null;
    },
    publish(subject, data, replyTo) {
      // The client would buffer, and deliver jobs and receipts long after they made sense.
      return connected && !connection.isClosed() && send(connection, subject, data, replyTo);
    },
    async request(subject, data, timeoutMs, details) {
      if (!connected) throw unavailable(connection.getServer(), undefined);
      try {
        return (
          await connection.request(subject, data, { timeout: timeoutMs, ...asHeader(details) })
        ).data;
      } catch (cause) {
        throw unavailable(connection.getServer(), cause);
      }
    },
    subscribe(subject, handle, { queue } = {}) {
      return connection.subscribe(subject, {
        ...(queue !== undefined && { queue }),
        callback(error, message) {
          if (error === null) deliver(message, handle, onStatus);
        },
      });
    },
    flush: () => connection.flush(),
    async reconnect() {
      if (!connected || connection.isClosed()) return;
      // A connection that is lost meanwhile comes back with the newest credential anyway.
      const isLost = await connection.flush().then(
        () => false,
        () => true,
      );
      if (isLost || connection.isDraining() || connection.isClosed()) return;
      // Block publishing until reconnected: messages would be lost with the old connection.
      connected = false;
      await connection.reconnect();
    },
    switchServer() {
      leaving.set(connection, connection.getServer());
      return bus.reconnect();
    },
    close: () => drainAndClose(connection, connected),
  };
  return bus;
}

async function drainAndClose(connection: NatsConnection, isConnected: boolean): Promise<void> {
  if (connection.isClosed()) return;
  // Draining needs a reply, which a disconnected broker never sends.
  const drained = isConnected ? connection.drain() : Promise.reject(new Error('disconnected'));
  const isDrained = await finishesWithin(CLOSE_LIMIT_MS, drained).catch(() => false);
  if (!isDrained) await connection.close();
}

/** False in the last moments of a connection that is being closed. */
function send(
  connection: NatsConnection,
  subject: string,
  data: Uint8Array,
  reply?: string,
): boolean {
  try {
    connection.publish(subject, data, reply === undefined ? undefined : { reply });
    return true;
  } catch (error) {
    if (error instanceof errors.DrainingConnectionError) return false;
    throw error;
  }
}

function asHeader(details: string | undefined): Pick<Msg, 'headers'> {
  if (details === undefined) return {};
  const all = headers();
  all.set(DETAILS_HEADER, details);
  return { headers: all };
}

/** A handler that rejects would end the process. */
function deliver(
  message: Msg,
  handle: (delivery: Delivery) => unknown,
  onStatus: (status: BusStatus) => void,
): void {
  const { subject, data } = message;
  const report = (cause: unknown): void =>
    onStatus({
      type: 'error',
      error: new Error(`cannot handle a message on ${subject}`, { cause }),
    });
  try {
    const details = message.headers?.get(DETAILS_HEADER);
    const handled = handle({
      subject,
      data,
      details,
      respond: (reply) => void message.respond(reply),
    });
    if (handled instanceof Promise) handled.catch(report);
  } catch (error) {
    report(error);
  }
}

async function watch(
  connection: NatsConnection,
  onStatus: (status: BusStatus) => void,
): Promise<void> {
  for await (const status of connection.status()) {
    if (status.type === 'reconnect') onStatus({ type: 'connected', server: status.server });
    else if (status.type === 'disconnect') onStatus({ type: 'disconnected' });
    else if (status.type === 'error') onStatus({ type: 'error', error: status.error });
    else if (status.type === 'close') onStatus({ type: 'closed' });
  }
}

function isRefusal(error: unknown): boolean {
  return error instanceof Error && /authorization|authentication/i.test(error.name + error.message);
}

function reasonOf(cause: unknown): string {
  const problem = certificateProblem(cause);
  if (problem !== null) return problem;
  if (!(cause instanceof Error)) return 'not connected';
  if (cause instanceof errors.TimeoutError) return 'no answer in time';
  return isRefusal(cause)
    ? `it refuses this client’s key or credential (${cause.message})`
    : cause.message;
}

function unavailable(url: string, cause: unknown): TrustMonitorError {
  const why = reasonOf(cause);
  return new TrustMonitorError('nats.unavailable', `NATS at ${url} cannot be used: ${why}`, {
    where: url,
    hint: 'Is nats-server running there, and does it know this client’s key? Check TM_NATS_URL.',
    cause,
  });
}
