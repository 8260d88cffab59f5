/** A TCP proxy whose faults a test changes while connections are open. */
import { connect, createServer, type Socket } from 'node:net';
import { listen } from '../targets/target.ts';
import { Pipe } from './pipe.ts';
import { ToxicSet, type Direction, type Toxics } from './toxics.ts';

/** How a link fails: as when a process is killed, or as when its machine vanishes. Each fault test of a link has both. */
export const LOSSES = ['refused', 'dropped'] as const;
export type Loss = (typeof LOSSES)[number];

type Cut = (how: 'close' | 'reset' | 'silence') => void;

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
  /** Closes all connections, including new ones, until `up`. If packets are `dropped`, they stay open, and never carry anything again. */
  down(loss?: Loss): void;
  up(): void;
  close(): Promise<void>;
}

/** Listens on loopback or another local address. */
export async function startFaultProxy(
  target: { readonly host: string; readonly port: number },
  address?: string,
): Promise<FaultProxy> {
  const toxics = { upstream: new ToxicSet(), downstream: new ToxicSet() };
  const cuts = new Set<Cut>();
  const silenced = new Set<Socket>();
  const silence = (socket: Socket): void => {
    silenced.add(socket);
    socket.on('error', () => undefined).on('close', () => silenced.delete(socket));
    socket.removeAllListeners('data').resume();
  };
  let lost: Loss | null = null;
  let accepted = 0;
  let refused = 0;
  const server = createServer({ allowHalfOpen: true }, (client) => {
    if (lost !== null) {
      refused += 1;
      if (lost === 'dropped') silence(client);
      else client.destroy();
      return;
    }
    accepted += 1;
    join(client, connect({ ...target, allowHalfOpen: true }), toxics, cuts, silence);
  });
  const listener = await listen(server, address);
  const { host, port } = listener;
  const cutAll: Cut = (how) => {
    for (const cut of [...cuts]) cut(how);
    if (how !== 'silence') for (const socket of silenced) socket.destroy();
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
    down(loss = 'refused') {
      lost = loss;
      cutAll(loss === 'dropped' ? 'silence' : 'close');
    },
    up: () => (lost = null),
    close() {
      cutAll('close');
      return listener.close();
    },
  };
}

function join(
  client: Socket,
  upstream: Socket,
  toxics: Readonly<Record<Direction, ToxicSet>>,
  cuts: Set<Cut>,
  silence: (socket: Socket) => void,
): void {
  const cut: Cut = (how) => {
    if (!cuts.delete(cut)) return;
    for (const pipe of pipes) pipe.close();
    for (const socket of [client, upstream]) {
      if (how === 'silence') silence(socket);
      else if (how === 'reset') socket.resetAndDestroy();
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
