/**
 * Connection racing (RFC 8305). A further address starts every 250 ms, or when one fails, and the
 * earlier attempts go on. Node's own racing ends each attempt after 250 ms, so it never reaches a
 * distant host whose other address has no route.
 */
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { connect, isIP, Socket, type LookupFunction } from 'node:net';
import { authority, describeCause, errorCode, failureAt, OutboundError } from './failure.ts';

const ATTEMPT_DELAY_MS = 250;
export const CONNECT_TIMEOUT_MS = 8_000;

export type Resolve = (host: string) => Promise<readonly LookupAddress[]>;

export interface Destination {
  readonly host: string;
  readonly port: number;
  /** For the lookup and all attempts together. */
  readonly timeoutMs?: number | undefined;
  /** Replaces the system's resolver. */
  readonly resolve?: Resolve | undefined;
  /** Starts with a random address, so that one bad server of a cluster is not chosen every time. */
  readonly shuffle?: boolean;
}

export const systemResolve: Resolve = async (host) => {
  const family = isIP(host);
  return family === 0 ? lookup(host, { all: true }) : [{ address: host, family }];
};

/** The first connection to any address of the host. Throws `OutboundError`. */
export async function connectTcp(destination: Destination): Promise<Socket> {
  const { host, timeoutMs = CONNECT_TIMEOUT_MS, resolve = systemResolve } = destination;
  const signal = AbortSignal.timeout(timeoutMs);
  const found = await new Promise<readonly LookupAddress[]>((done, fail) => {
    signal.addEventListener('abort', () => fail(signal.reason as Error));
    resolve(host).then(done, fail);
  }).catch((error: unknown) => {
    throw failureAt(`cannot resolve ${host}`, error);
  });
  return race(destination, alternate(destination.shuffle ? shuffled(found) : found), signal);
}

const shuffled = <T>(items: readonly T[]): T[] =>
  items
    .map((item) => ({ item, rank: Math.random() }))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ item }) => item);

/** The families take turns, starting with the resolver's choice (RFC 8305 section 4). */
function alternate(found: readonly LookupAddress[]): string[] {
  const first = found.filter(({ family }) => family === found[0]?.family);
  const second = found.filter(({ family }) => family !== found[0]?.family);
  return found.flatMap((_, i) => [first[i], second[i]].flatMap((one) => one?.address ?? []));
}

function race(to: Destination, addresses: readonly string[], signal: AbortSignal): Promise<Socket> {
  const waiting = [...addresses];
  const running = new Map<Socket, string>();
  const failures = new Map<string, unknown>();
  let timer: NodeJS.Timeout | undefined;
  return new Promise((resolve, reject) => {
    const finish = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', giveUp);
      for (const socket of running.keys()) socket.destroy();
    };
    const giveUp = (): void => {
      for (const address of running.values()) failures.set(address, signal.reason);
      finish();
      reject(noConnection(to, failures));
    };
    const startNext = (): void => {
      clearTimeout(timer);
      const address = waiting.shift();
      if (address === undefined) {
        if (running.size === 0) giveUp();
        return;
      }
      const socket = connect({ host: address, port: to.port, noDelay: true });
      running.set(socket, address);
      // Stays on the winner, which may fail before its user listens.
      socket.on('error', (error) => {
        if (!running.delete(socket)) return;
        failures.set(address, error);
        startNext();
      });
      socket.once('connect', () => {
        running.delete(socket);
        finish();
        resolve(socket);
      });
      timer = setTimeout(startNext, ATTEMPT_DELAY_MS);
    };
    signal.addEventListener('abort', giveUp);
    startNext();
  });
}

/** An answer says more than silence, and silence more than a family without a route. */
const TELLING_CODES = ['ECONNREFUSED', 'ETIMEDOUT'];

function noConnection({ host, port }: Destination, failures: Map<string, unknown>): OutboundError {
  const errors = [...failures.values()];
  const codes = errors.map(errorCode);
  const code = TELLING_CODES.find((one) => codes.includes(one)) ?? codes[0] ?? 'ENOTFOUND';
  const reasons = [...failures].map(([address, error]) =>
    address === host ? describeCause(error) : `${describeCause(error)} at ${address}`,
  );
  const message = `cannot connect to ${authority(host, port)}: ${reasons.join(', ')}`;
  return new OutboundError(code, message, errors[codes.indexOf(code)]);
}

/**
 * Options for code that opens its socket itself. If a name has several addresses, they race first,
 * and the socket connects to the winner.
 */
export function racing(
  port: number,
  resolve: Resolve = systemResolve,
): { autoSelectFamily: false; lookup: LookupFunction } {
  const choose = async (host: string): Promise<string> => {
    const found = await resolve(host);
    if (found.length === 1 && found[0] !== undefined) return found[0].address;
    const winner = await connectTcp({ host, port, resolve: () => Promise.resolve(found) });
    const address = winner.remoteAddress ?? '';
    winner.destroy();
    return address;
  };
  return {
    autoSelectFamily: false,
    lookup: (host, _options, done) => {
      choose(host).then(
        (address) => done(null, address, isIP(address)),
        (error: unknown) => done(error as Error, ''),
      );
    },
  };
}

/** For drivers that take a socket and call `connect(port, host)` or `connect(path)` on it. */
export class RacingSocket extends Socket {
  override connect(portOrPath: unknown, host?: unknown): this {
    if (typeof host !== 'string') return super.connect(String(portOrPath));
    const port = Number(portOrPath);
    return super.connect({ host, port, ...racing(port) });
  }
}
