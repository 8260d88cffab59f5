/** A TCP proxy whose faults a test changes while connections are open. */
import { connect, createServer, type Socket } from 'node:net';
import { listen } from '../targets/target.ts';
import { Pipe } from './pipe.ts';
import { ToxicSet, type Direction, type Toxics } from './toxics.ts';

export interface FaultProxy {
  readonly host: string;
  readonly port: number;
  /** Connections open now, and accepted so far. */
  readonly open: number;
  readonly accepted: number;
  /** Connections closed at once, while it was down. */
  readonly refused: number;
  /** Rewrites a URL to go through this proxy. */
  through(url: string): string;
  /** Replaces the toxics of open and new connections. */
  inject(toxics: Toxics, direction?: Direction | 'both'): void;
  /** Removes all toxics and keeps connections open. */
  heal(): void;
  /** Closes all connections, including new ones, until `up`. */
  down(): void;
  up(): void;
  close(): Promise<void>;
}

/** Listens on loopback or another local address. */
export async function startFaultProxy(
  target: { readonly host: string; readonly port: number },
  address?: string,
): Promise<FaultProxy> {
  const toxics = { upstream: new ToxicSet(), downstream: new ToxicSet() };
  const cuts = new Set<(how: 'close' | 'reset') => void>();
  let isDown = false;
  let accepted = 0;
  let refused = 0;
  const server = createServer({ allowHalfOpen: true }, (client) => {
    if (isDown) {
      refused += 1;
      client.destroy();
      return;
    }
    accepted += 1;
    join(client, connect({ ...target, allowHalfOpen: true }), toxics, cuts);
  });
  const listener = await listen(server, address);
  const { host, port } = listener;
  const cutAll = (): void => {
    for (const cut of [...cuts]) cut('close');
  };
  return {
    host,
    port,
    get open() {
      return cuts.size;
    },
    get accepted() {
      return accepted;
    },
    get refused() {
      return refused;
    },
    through(url) {
      const own = new URL(url);
      own.hostname = host;
      own.port = String(port);
      return own.href;
    },
    inject(next, direction = 'both') {
      if (direction !== 'downstream') toxics.upstream.set(next);
      if (direction !== 'upstream') toxics.downstream.set(next);
    },
    heal() {
      toxics.upstream.set({});
      toxics.downstream.set({});
    },
    down() {
      isDown = true;
      cutAll();
    },
    up: () => (isDown = false),
    close() {
      cutAll();
      return listener.close();
    },
  };
}

function join(
  client: Socket,
  upstream: Socket,
  toxics: Readonly<Record<Direction, ToxicSet>>,
  cuts: Set<(how: 'close' | 'reset') => void>,
): void {
  const cut = (how: 'close' | 'reset'): void => {
    if (!cuts.delete(cut)) return;
    for (const pipe of pipes) pipe.close();
    for (const socket of [client, upstream]) {
      if (how === 'reset') socket.resetAndDestroy();
      else socket.destroy();
    }
  };
  cuts.add(cut);
  for (const socket of [client, upstream]) {
    socket.setNoDelay(true);
    socket.on('error', () => cut('reset'));
  }
  const pipes = [
    new Pipe({ from: client, to: upstream, cut }, toxics.upstream),
    new Pipe({ from: upstream, to: client, cut }, toxics.downstream),
  ];
  // Wait for both sides, because a half-closed connection still carries data.
  let closed = 0;
  for (const socket of [client, upstream]) {
    socket.on('close', () => {
      closed += 1;
      if (closed === 2) cut('close');
    });
  }
}
